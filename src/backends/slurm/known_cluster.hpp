// Stores what Slurm last said of its cluster in the folder of the runs.
//
// So a daemon can start while Slurm does not answer, and pools keep their names from one daemon to the next.
#pragma once

#include <string>

#include "src/backends/slurm/slurm_pools.hpp"

namespace hansa {

// Returns only pools that Hansa discovered, not declared ones. None if the file is missing or damaged.
SlurmPools recall_pools(const std::string& runs_folder);
// The answer of "scontrol show config"; empty if it is not known.
std::string recall_configuration(const std::string& runs_folder);

// If one of these two can't write its file, the earlier file stays, and no error is reported.
void remember_pools(const std::string& runs_folder, const SlurmPools& pools);
void remember_configuration(const std::string& runs_folder, const std::string& configuration);

}  // namespace hansa

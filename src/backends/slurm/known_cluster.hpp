// What Slurm last said of its cluster, kept in the folder of the runs.
//
// With it a daemon starts while Slurm does not answer, and pools keep their names from one daemon to the next.
#pragma once

#include <string>

#include "src/backends/slurm/slurm_pools.hpp"

namespace hansa {

// Only the pools that Hansa has found by itself; none if the file is missing or damaged.
SlurmPools recall_pools(const std::string& runs_folder);
// The answer of "scontrol show config"; empty if it is not known.
std::string recall_configuration(const std::string& runs_folder);

// If the disk refuses these, the earlier facts stay.
void remember_pools(const std::string& runs_folder, const SlurmPools& pools);
void remember_configuration(const std::string& runs_folder, const std::string& configuration);

}  // namespace hansa

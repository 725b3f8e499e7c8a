// The nodes, cores, memory and accelerators of a run, as options of sbatch.
//
// Slurm derives a job's variables and the layout of its srun from the way in which the job asked. So Slurm gets the
// user's own options wherever they stay within the run's allocation, and the allocation's figures otherwise.
#pragma once

#include <string>
#include <vector>

#include "hansa/types/passed_options.hpp"
#include "src/backends/slurm/slurm_commands.hpp"

namespace hansa {

std::vector<std::string> resource_options(const StartRun& run, const SlurmPool& pool, const PassedOptions& passed);

std::string gres_of(const SlurmPool& pool, std::uint32_t accelerators);

}  // namespace hansa

// Slurm's commands that hansa stands in for. CMake reads the list too, for their links.
#pragma once

#include <array>

namespace hansa {

inline constexpr std::array slurm_commands{"sbatch",   "squeue", "scancel",  "sinfo", "srun",   "salloc", "sacct",
                                           "scontrol", "seff",   "sacctmgr", "sstat", "sshare", "sprio"};

}  // namespace hansa

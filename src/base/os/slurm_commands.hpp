// The Slurm commands that hansa imitates. CMake reads this list too, to create a link to hansa for each.
#pragma once

#include <array>

namespace hansa {

inline constexpr std::array slurm_commands{"sbatch",   "squeue", "scancel",  "sinfo", "srun",   "salloc", "sacct",
                                           "scontrol", "seff",   "sacctmgr", "sstat", "sshare", "sprio"};

}  // namespace hansa

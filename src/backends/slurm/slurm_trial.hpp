// The trial job at Slurm: sbatch --test-only for the smallest job of each pool, until Slurm would take one.
#pragma once

#include <functional>

#include "src/backends/shared/settings.hpp"
#include "src/backends/slurm/slurm_pools.hpp"

namespace hansa {

struct SlurmTrial {
  std::function<void(Command, CommandRunner::Done)> run;
  std::function<void(const Reason& verdict)> ended;
};

void try_in_slurm(const SlurmCommands& commands, const SlurmPools& pools, const BackendSettings& settings,
                  const SlurmTrial& trial);

}  // namespace hansa

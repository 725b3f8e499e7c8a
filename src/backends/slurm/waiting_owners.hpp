// The jobs of Slurm's own users for which Hansa must take lent machines back, because Slurm does not.
#pragma once

#include "src/backends/slurm/slurm_load.hpp"

namespace hansa {

// Fills `owners_wait` of a report that load_of() has made of the same state.
void add_waiting_owners(const SlurmPools& pools, const SlurmState& state, const SlurmSettings& settings,
                        bool slurm_preempts, LoadReported& report);

}  // namespace hansa

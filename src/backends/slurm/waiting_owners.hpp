// The jobs of Slurm's own users for which Hansa must take lent machines back, because Slurm does not.
#pragma once

#include "src/backends/slurm/slurm_load.hpp"

namespace hansa {

// Whether such a job is new since `excluded_nodes` was read, or has some, which its user may have changed.
bool needs_excluded_nodes(const SlurmState& state);
// A waiting job that the text lacks has left the queue since the jobs were read, and is forgotten.
void read_excluded_nodes(std::string_view text, SlurmState& state);

// Fills `owners_wait` of a report that load_of() has made of the same state.
void add_waiting_owners(const SlurmPools& pools, const SlurmState& state, const SlurmSettings& settings,
                        bool slurm_preempts, LoadReported& report);

}  // namespace hansa

// The jobs of Slurm's own users for which Hansa must take lent machines back, because Slurm does not.
#pragma once

#include "src/backends/slurm/slurm_load.hpp"

namespace hansa {

// Whether the excluded nodes must be read: a waiting job is new, or has excluded nodes that its user may have changed.
bool needs_excluded_nodes(const SlurmState& state);
// Parses squeue's excluded nodes. A waiting job that `text` lacks has left the queue, and is removed from `state`.
void read_excluded_nodes(std::string_view text, SlurmState& state);

// Fills `owners_wait` of a report that load_of() has made of the same state.
void add_waiting_owners(const SlurmPools& pools, const SlurmState& state, const SlurmSettings& settings,
                        bool slurm_preempts, LoadReported& report);

}  // namespace hansa

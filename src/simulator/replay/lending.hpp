// Reclaimable jobs in a replay: the assumptions about them, and the figures on what lending achieved.
#pragma once

#include "hansa/types/rng.hpp"
#include "src/simulator/replay/figures.hpp"

namespace hansa::replay {

// Traces have no data on checkpoints, so assume these times to save one when a job is reclaimed, and to load it again.
inline constexpr double saving_s = 120;  // or the whole notice period, if that is shorter
inline constexpr double loading_s = 60;
inline constexpr double checkpoint_gb = 10;

// Makes a random `share` of the long jobs reclaimable. Sites without a rule for lending get a default rule.
void draw_reclaimable(Trace& trace, double share, Rng rng, std::string& method);

// The figures of lending, as means over the repeats. `without` holds the same replays with no reclaimable jobs.
Json lending_of(const Trace& trace, const std::vector<Replayed>& runs, const std::vector<Replayed>& without);

}  // namespace hansa::replay

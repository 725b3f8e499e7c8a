// Reclaimable jobs in a replay: what is assumed of them, and what lending came to.
#pragma once

#include "hansa/types/rng.hpp"
#include "src/simulator/replay/figures.hpp"

namespace hansa::replay {

// Traces say nothing of checkpoints. A job saves at its notice, and its next run loads that before it works.
inline constexpr double saving_s = 120;  // or all of a shorter notice
inline constexpr double loading_s = 60;
inline constexpr double checkpoint_gb = 10;

// Draws that share of the long jobs. Sites without a rule for lending get the usual one.
void draw_reclaimable(Trace& trace, double share, Rng rng, std::string& method);

// Means over the repeats. `without`: the same replays with all jobs firm.
Json lending_of(const Trace& trace, const std::vector<Replayed>& runs, const std::vector<Replayed>& without);

}  // namespace hansa::replay

// What became of each job in the first repeat, as CSV, and two runs compared by it.
#pragma once

#include "src/simulator/replay/figures.hpp"

namespace hansa::replay {

std::string jobs_csv(const Trace& trace, const Replays& replays);

// Compares the jobs' waits with `other`, an earlier --csv file: with its lines of `mode`, or of its only mode.
Json compare_jobs(const Trace& trace, const Replayed& run, Mode mode, const TextFile& other);
std::string comparison_text(const Json& comparison);

}  // namespace hansa::replay

// What became of each job in the first repeat, as CSV, and two runs compared by it.
#pragma once

#include "src/simulator/replay/figures.hpp"

namespace hansa::replay {

std::string jobs_csv(const Trace& trace, const Replays& replays);

// With the lines of the same mode, or of the only one that the file has: counts, and the largest changes.
Json compare_jobs(const Trace& trace, const Replayed& run, Mode mode, const TextFile& other);
std::string comparison_text(const Json& comparison);

}  // namespace hansa::replay

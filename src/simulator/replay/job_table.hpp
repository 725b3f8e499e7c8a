// Writes each job's outcome in the first repeat of a replay as CSV, and compares a replay with such a file.
#pragma once

#include "src/simulator/replay/figures.hpp"

namespace hansa::replay {

std::string jobs_csv(const Trace& trace, const Replays& replays);

// Compares the jobs' waits with those in `other`, an earlier --csv file. If that has several modes, uses `mode`.
Json compare_jobs(const Trace& trace, const Replayed& run, Mode mode, const TextFile& other);
std::string comparison_text(const Json& comparison);

}  // namespace hansa::replay

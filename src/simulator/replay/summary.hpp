// A summary of the input files. It is printed before the results, so that the user notices a file that was misread.
#pragma once

#include "src/simulator/replay/figures.hpp"

namespace hansa::replay {

// Counts the jobs, users and days of the trace, and gives each site's units, jobs and load.
Json summary_of(const Trace& trace);
std::string summary_sentence(const Json& summary);
client::Table summary_table(const Json& summary);
// The readers' notes, and warnings about jobs that do not match the sites.
Notes warnings_of(const Trace& trace);

}  // namespace hansa::replay

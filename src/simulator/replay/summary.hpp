// What was read, so that a person sees a misread file before the figures.
#pragma once

#include "src/simulator/replay/figures.hpp"

namespace hansa::replay {

// Jobs, users and days; for each site its units, its jobs and its load.
Json summary_of(const Trace& trace);
std::string summary_sentence(const Json& summary);
client::Table summary_table(const Json& summary);
// The readers' notes, and where jobs and sites don't go together.
Notes warnings_of(const Trace& trace);

}  // namespace hansa::replay

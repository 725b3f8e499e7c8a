// The trace that the options of `hansa simulate` name, ready to be replayed. Throws BadInput.
#pragma once

#include "src/api/job_options/args.hpp"
#include "src/simulator/replay/trace.hpp"

namespace hansa::replay {

// Appends sentences on what was assumed or left out to `method`, which the report prints.
Trace scenario_of(const client::Args& args, std::uint64_t seed, std::string& method);

}  // namespace hansa::replay

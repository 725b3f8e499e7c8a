// What a trace does not say and options or a seed decide: users, time limits and wishes.
// `method` gets a sentence on each.
#pragma once

#include "hansa/types/rng.hpp"
#include "src/api/job_options/args.hpp"
#include "src/simulator/replay/trace.hpp"

namespace hansa::replay {

// No job reaches its limit on any model.
void set_limits(Trace& trace, const std::optional<std::string>& limits, Rng rng, std::string& method);
// For jobs without a wish of their own, once they have limits.
void draw_wishes(Trace& trace, const client::Args& args, Rng rng, std::string& method);

}  // namespace hansa::replay

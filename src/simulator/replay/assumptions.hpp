// Fills in what a trace lacks, from options or at random: users, time limits and placement preferences.
// Each function appends a sentence on its assumptions to `method`, which the report prints.
#pragma once

#include "hansa/types/rng.hpp"
#include "src/api/job_options/args.hpp"
#include "src/simulator/replay/trace.hpp"

namespace hansa::replay {

// Gives each job a time limit that is long enough for the slowest accelerator model that it may run on.
void set_limits(Trace& trace, const std::optional<std::string>& limits, Rng rng, std::string& method);
// Draws a wish for each job that has none. Call it after set_limits(), because deadlines depend on the time limits.
void draw_wishes(Trace& trace, const client::Args& args, Rng rng, std::string& method);

}  // namespace hansa::replay

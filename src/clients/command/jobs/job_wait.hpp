#pragma once

#include <chrono>
#include <string>
#include <vector>

#include "src/clients/command/http/daemon.hpp"

namespace hansa::client {

// Waits until the jobs have ended and their outputs are at the origin. Returns the worst exit code, which is never 0
// for a job that did not complete. Missing results are named on standard error, and give a completed job the code 74. A
// dependency that can never be met is named there too, but the wait goes on, since the job's user can change it. If a
// job has not ended by `deadline`, it says so and returns exit_timed_out.
Result<int> wait_for(Daemon& daemon, const std::vector<std::string>& jobs,
                     std::chrono::steady_clock::time_point deadline = std::chrono::steady_clock::time_point::max());

// After a held job is released, prints on standard error what still keeps it waiting according to `reply`.
void tell_what_still_waits(const Reply& reply);

}  // namespace hansa::client

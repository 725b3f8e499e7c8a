// Waiting for the end of jobs.
#pragma once

#include <chrono>
#include <string>
#include <vector>

#include "src/clients/command/http/daemon.hpp"

namespace hansa::client {

// Follows jobs to their end, outputs home, and gives the worst exit code: never 0 for a job that did not complete.
// Names the results that are missing on standard error; they make the code of a completed job 74.
// It also says there when a dependency can never be met, and waits on, since the job's user can change the dependency.
// If a job has not ended by `deadline`, it says so and gives exit_timed_out.
Result<int> wait_for(Daemon& daemon, const std::vector<std::string>& jobs,
                     std::chrono::steady_clock::time_point deadline = std::chrono::steady_clock::time_point::max());

// Repeats on standard error what the answer to a release says still holds the job.
void tell_what_still_waits(const Reply& reply);

}  // namespace hansa::client

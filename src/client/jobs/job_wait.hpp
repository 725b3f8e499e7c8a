// Waiting for the end of jobs.
#pragma once

#include <string>
#include <vector>

#include "src/client/http/daemon.hpp"

namespace hansa::client {

// Follows jobs to their end, outputs home, and gives the worst exit code: never 0 for a job that did not complete.
// Names the results that are missing on standard error; they make the code of a completed job 74.
Result<int> wait_for(Daemon& daemon, const std::vector<std::string>& jobs);

}  // namespace hansa::client

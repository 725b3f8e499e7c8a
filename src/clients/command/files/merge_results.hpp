// Write-back on a machine that the site can't reach (docs/users/write-back.md).
#pragma once

#include <string>

#include "src/clients/command/http/daemon.hpp"

namespace hansa::client {

// Of a job or all tasks of an array, after those of the jobs that it waited for. Each run is merged once, also when
// this is repeated or was interrupted. Names conflicts and missing results, and returns the exit code.
Result<int> merge_results(Daemon& daemon, const std::string& job);

}  // namespace hansa::client

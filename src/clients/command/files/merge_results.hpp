// Merges a job's results into its submission folder on a machine that the site can't reach (docs/users/write-back.md).
#pragma once

#include <string>

#include "src/clients/command/http/daemon.hpp"

namespace hansa::client {

// Merges a job or all tasks of an array, after the jobs that it depended on. Each run is merged only once, even if the
// command is repeated or was interrupted. Names conflicts and missing results, and returns the exit code.
Result<int> merge_results(Daemon& daemon, const std::string& job);

}  // namespace hansa::client

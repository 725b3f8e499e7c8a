// What the gateway asks the daemon about a submission's account and folder (src/site/local_users/local_accounts.hpp).
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "hansa/types/api.hpp"

namespace hansa {

// Completes the request's JobHome, and returns notes for its user. If this is unset, no job has a submission folder.
// For a job with a folder it may wait some seconds for a file system. Any thread.
using SettleHome = std::function<Result<std::vector<std::string>>(const Caller&, JobRequest&, ScriptNeeds&)>;

}  // namespace hansa

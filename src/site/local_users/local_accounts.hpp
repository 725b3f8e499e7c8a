// Under which account a submission runs at home, and whether its folder can be used.
#pragma once

#include <string>
#include <vector>

#include "hansa/types/api.hpp"
#include "src/backends/shared/account.hpp"
#include "src/site/local_users/folder_access.hpp"

namespace hansa {

struct LocalAccounts {
  Account of_jobs;                // the site's user for jobs
  bool people_run_as_themselves;  // run_as is empty
  bool runs_see_folders;          // false when they are on a cluster behind ssh
  std::uint64_t folder_bytes_max;
  bool has_mailer;
  FolderAccess& folders;

  // Completes the request's JobHome from who asks. Returns what its user should know, in sentences.
  Result<std::vector<std::string>> settle(const Caller& caller, JobRequest& request, ScriptNeeds& needs) const;
};

enum class CallFrom : std::uint8_t { home, trusted_host, other_host };

// Who asks when a run of this job calls its origin.
Caller caller_of_run(const JobId& job, const JobRequest& request, CallFrom place);

}  // namespace hansa

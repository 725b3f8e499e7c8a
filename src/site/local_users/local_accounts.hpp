// Decides under which account a submission runs at its own site, and whether its submission folder can be used.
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
  bool runs_see_folders;          // false when jobs run on a cluster that is reached by ssh
  std::uint64_t folder_bytes_max;
  bool has_mailer;
  FolderAccess& folders;

  // Fills in the request's JobHome from the caller's identity. Returns notes to show to the user.
  Result<std::vector<std::string>> settle(const Caller& caller, JobRequest& request, ScriptNeeds& needs) const;
};

enum class CallFrom : std::uint8_t { home, trusted_host, other_host };

// The identity and rights with which a run of this job calls its origin's API.
Caller caller_of_run(const JobId& job, const JobRequest& request, CallFrom place);

}  // namespace hansa

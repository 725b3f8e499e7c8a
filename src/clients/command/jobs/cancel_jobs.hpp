// Cancels the jobs that a selector selects.
//
// The daemon does that in one step. Only where the command must choose, because it asks its user or the daemon is
// older, does it list the jobs and cancel them one by one. A job may change its state meanwhile, and an array may start
// tasks. So each such cancellation names the states that it applies to, and the daemon checks them when it cancels.
#pragma once

#include <nlohmann/json_fwd.hpp>
#include <string>
#include <utility>
#include <vector>

#include "hansa/types/job_selector.hpp"
#include "hansa/types/result.hpp"
#include "src/clients/command/http/daemon.hpp"

namespace hansa::client {

// The states of a job that has not ended. A cancellation that names them skips an ended job instead of failing.
JobSelector::Words live_states();

// Named jobs are written as they were named.
struct Cancelled {
  std::vector<std::string> done;
  std::vector<std::pair<std::string, Error>> failed;
};

// Selects among this site's own jobs, unless the selector asks for guests or only names jobs. `reason` is an
// operator's, and is shown to the jobs' users.
Result<Cancelled> cancel_selected(Daemon& daemon, JobSelector selector, const std::string& reason = "");

struct Cancellation {
  std::string job;
  JobSelector::Words states;  // cancel only if the job is in one of these states; empty: in any
  std::string reason{};
};

inline constexpr const char* fields_to_cancel = "id,state,host_is_final,array_waiting";

// The cancellations that end the `chosen` jobs and no others, the waiting ones first. `selector` has listed them.
Result<std::vector<Cancellation>> cancellations_of(Daemon& daemon, nlohmann::json chosen, const JobSelector& selector,
                                                   bool chose_all);

Status cancel(Daemon& daemon, const Cancellation& what);

}  // namespace hansa::client

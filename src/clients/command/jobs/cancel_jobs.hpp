// What a cancellation by filters goes to, for `hansa cancel` and hansa-scancel.
//
// Jobs change their state between the list and the cancellation, and an array splits off tasks. So each cancellation
// says in which states it is meant, and the daemon compares them as it carries it out.
#pragma once

#include <functional>
#include <nlohmann/json_fwd.hpp>
#include <string>
#include <vector>

#include "hansa/types/result.hpp"
#include "src/api/job_options/args.hpp"
#include "src/clients/command/http/daemon.hpp"

namespace hansa::client {

// All but those that have ended: cancelling such a job is no error.
inline constexpr const char* live_states = "PENDING,CONFIGURING,RUNNING,COMPLETING,UNKNOWN";

struct JobFilter {
  std::string user, name, pool;                                // empty: any
  std::string states;                                          // "PENDING,RUNNING"; empty: any
  std::function<bool(const nlohmann::json& job)> admits = {};  // of those that meet the rest; none: all

  bool empty() const { return user.empty() && name.empty() && pool.empty() && states.empty() && !admits; }
};

// --user, --name and --partition, of each the last one, and all of --state.
Result<JobFilter> job_filter(const Args& args);

struct Cancellation {
  std::string job;
  std::string states;    // only if it is in one of these; empty: in any
  std::string reason{};  // an operator's, for the job's user
};

// What of this job, or of all jobs when `job` is empty, meets the filter.
Result<std::vector<Cancellation>> matching(Daemon& daemon, const std::string& job, const JobFilter& filter);

Status cancel(Daemon& daemon, const Cancellation& what);

}  // namespace hansa::client

// Finds the jobs that the filters of `hansa cancel` and hansa-scancel select, and cancels them.
//
// A job may change its state between the listing and the cancellation, and an array may start tasks. So each
// cancellation names the states that it applies to, and the daemon checks them when it cancels.
#pragma once

#include <functional>
#include <nlohmann/json_fwd.hpp>
#include <string>
#include <vector>

#include "hansa/types/result.hpp"
#include "src/api/job_options/args.hpp"
#include "src/clients/command/http/daemon.hpp"

namespace hansa::client {

// The states of a job that has not ended. A cancellation that names them skips an ended job instead of failing.
inline constexpr const char* live_states = "PENDING,CONFIGURING,RUNNING,COMPLETING,UNKNOWN";

struct JobFilter {
  std::string user, name, pool;                                // empty: any
  std::string states;                                          // "PENDING,RUNNING"; empty: any
  std::function<bool(const nlohmann::json& job)> admits = {};  // a further test; null: all jobs pass

  bool empty() const { return user.empty() && name.empty() && pool.empty() && states.empty() && !admits; }
};

// Reads the last --user, --name and --partition, and every --state.
Result<JobFilter> job_filter(const Args& args);

struct Cancellation {
  std::string job;
  std::string states;    // cancel only if the job is in one of these states; empty: in any
  std::string reason{};  // the operator's reason, which is shown to the job's user
};

// Returns a cancellation for each job or task that matches. It looks only within `job`, unless that is empty.
Result<std::vector<Cancellation>> matching(Daemon& daemon, const std::string& job, const JobFilter& filter);

Status cancel(Daemon& daemon, const Cancellation& what);

}  // namespace hansa::client

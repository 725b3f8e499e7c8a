// The options by which both squeue and scancel choose among jobs that the daemon has listed.
#pragma once

#include <nlohmann/json_fwd.hpp>
#include <set>
#include <string>
#include <string_view>

#include "src/api/job_options/args.hpp"
#include "src/clients/command/http/daemon.hpp"

namespace hansa::client {

// Splits the option's last value at commas. An empty value gives one empty item, which matches no job: an unset shell
// variable must not select everybody's jobs.
std::set<std::string> listed(const Args& args, std::string_view option);

// The sites in --clusters; empty for "all". An unknown name is refused, or else its jobs would seem to have ended.
Result<std::set<std::string>> sites_named(Daemon& daemon, const Args& args);

// Filters jobs by --account, --qos, --licenses, --reservation, --wckey, --nodelist and --clusters.
class JobChoice {
 public:
  // With `follows_jobs`, --clusters also matches a job's origin, since tools look for a job where they submitted it.
  static Result<JobChoice> of(Daemon& daemon, const Args& args, bool follows_jobs);

  bool admits(const nlohmann::json& job) const;

 private:
  bool has_node_of(const nlohmann::json& job) const;

  std::set<std::string> accounts_, qualities_;  // --account and --qos, in capitals, since Slurm ignores their case
  std::set<std::string> licenses_, reservations_, keys_, nodes_, sites_;
  bool follows_jobs_ = false;
};

}  // namespace hansa::client

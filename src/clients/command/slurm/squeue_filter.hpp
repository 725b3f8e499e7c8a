// The options by which both squeue and scancel choose among jobs that the daemon has listed.
#pragma once

#include <nlohmann/json_fwd.hpp>
#include <set>
#include <string>
#include <string_view>

#include "src/api/job_options/args.hpp"
#include "src/clients/command/http/daemon.hpp"

namespace hansa::client {

// The last value of an option, in parts. An empty one is a part, which no job meets: a variable that is not set must
// not mean everybody's jobs.
std::set<std::string> listed(const Args& args, std::string_view option);

// Those of --clusters; none for "all". One that is no site is refused: else its jobs would seem to have ended.
Result<std::set<std::string>> sites_named(Daemon& daemon, const Args& args);

// --account, --qos, --licenses, --reservation, --wckey, --nodelist and --clusters.
class JobChoice {
 public:
  // `follows_jobs`: a tool looks for its jobs in the cluster that it named, wherever they run.
  static Result<JobChoice> of(Daemon& daemon, const Args& args, bool follows_jobs);

  bool admits(const nlohmann::json& job) const;

 private:
  bool has_node_of(const nlohmann::json& job) const;

  std::set<std::string> accounts_, qualities_;  // of service; both in capitals, since Slurm takes any case
  std::set<std::string> licenses_, reservations_, keys_, nodes_, sites_;
  bool follows_jobs_ = false;
};

}  // namespace hansa::client

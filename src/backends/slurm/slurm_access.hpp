// SlurmAccess: which accounts can submit their own jobs, and which partitions are closed to them.
//
// Slurm checks the user who submits a job, and lets root into any partition. So a job's own account runs sbatch. Root
// does only if the account can't reach Slurm, or is unknown to Slurm's accounting or the site's reservation. Then only
// this class keeps the job out of a closed partition, so it rereads Slurm's rules first. Otherwise it keeps the site
// from making a bid that Slurm would not honour.
#pragma once

#include <deque>
#include <map>
#include <string>
#include <vector>

#include "src/backends/shared/account.hpp"
#include "src/backends/slurm/partition_rules.hpp"
#include "src/backends/slurm/slurm_pools.hpp"

namespace hansa {

struct SlurmUser {
  std::string key;  // the account as PoolAccess names it
  Account account;
  bool is_person = false;    // one of the cluster's own users, as in Submitter
  bool reaches_runs = true;  // the account can enter the folder of the runs, as its wrapper must
};

class SlurmAccess {
 public:
  // All arguments must outlive this object.
  SlurmAccess(const SlurmSettings& settings, const SlurmCommands& commands, CommandRunner& runner)
      : settings_(settings), commands_(commands), runner_(runner) {}

  void add(const SlurmUser& user);
  // Reads the partitions, and the other rules if they are stale. `done` gets the first failure, or a success.
  void refresh(CommandRunner::Done done);
  void doubt() { due_ = {}; }  // the next refresh reads the accounts too

  // Whether the account runs sbatch itself. If root could stand in, this is false until a refresh has tested it.
  bool submits_itself(const SlurmUser& user, const SiteName& origin) const;
  // Why the user's jobs from `origin` may not use the partition; empty if they may.
  Reason why_closed(const SlurmUser& user, const SiteName& origin, const std::string& partition) const;
  PoolAccess of_pools(const SlurmPools& pools, const SiteName& site) const;
  const std::optional<slurm::Preemption>& preemption() const { return rules_.preemption; }

 private:
  struct Known {
    SlurmUser user;
    std::set<std::string> groups;
    bool is_asked = false;  // the refresh under way includes this user
    bool is_read = false;
    bool reaches_slurm = false;
    Instant probe_due{}, last_job{};
  };
  using Step = std::function<void()>;

  bool is_remote() const;
  bool never_needs_root(const SlurmUser& user) const;
  const Known* find(const SlurmUser& user) const;
  void begin();
  void plan_accounts();
  void probe(Known& known, bool is_second_try);
  void ask_associations();
  void ask(Command command, void (slurm::AccessRules::*read)(std::string_view), bool is_needed = true);
  void next();
  void finish(const CommandResult& result);

  const SlurmSettings& settings_;
  const SlurmCommands& commands_;
  CommandRunner& runner_;
  std::map<std::pair<std::string, bool>, Known> users_;  // by key and is_person
  slurm::AccessRules rules_, draft_;
  Instant due_{};
  std::deque<Step> steps_;
  std::vector<CommandRunner::Done> served_, waiting_;  // callers of the refresh under way, and of the next one
};

}  // namespace hansa

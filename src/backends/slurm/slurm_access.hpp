// SlurmAccess: which accounts can submit their own jobs, and which partitions are closed to them.
//
// Slurm judges a job by who submits it, and lets root into any partition. So a job's account runs sbatch. Root does
// only if the account can't reach Slurm, or its accounting or the site's reservation does not know it. Then these rules
// alone keep the job out, so they are read anew for it. For other jobs they spare the site a bid that Slurm would not
// honour.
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
  bool is_person = false;    // see Submitter
  bool reaches_runs = true;  // else no wrapper can run under the account
};

class SlurmAccess {
 public:
  // All that is referred to outlives it.
  SlurmAccess(const SlurmSettings& settings, const SlurmCommands& commands, CommandRunner& runner)
      : settings_(settings), commands_(commands), runner_(runner) {}

  void add(const SlurmUser& user);
  // Reads the partitions, and the rest if it is old. `done` gets the first failure, or a success.
  void refresh(CommandRunner::Done done);
  void doubt() { due_ = {}; }  // the next refresh reads the accounts too

  // False until a refresh has found that it can.
  bool submits_itself(const SlurmUser& user, const SiteName& origin) const;
  // Empty when the partition is open.
  Reason why_closed(const SlurmUser& user, const SiteName& origin, const std::string& partition) const;
  PoolAccess of_pools(const SlurmPools& pools, const SiteName& site) const;
  const std::optional<slurm::Preemption>& preemption() const { return rules_.preemption; }

 private:
  struct Known {
    SlurmUser user;
    std::set<std::string> groups;
    bool is_asked = false;  // the refresh under way is about it too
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
  std::vector<CommandRunner::Done> served_, waiting_;  // by the refresh under way, and for the next
};

}  // namespace hansa

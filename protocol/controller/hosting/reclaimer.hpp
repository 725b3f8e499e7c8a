// Reclaimer: takes lent machines back (docs/contributors/protocol/lending.md).
//
// It tells the planner which runs are lent, and gives the notices that the planner asks for. An operator's order, or a
// job that waits in the batch system's own line, also pauses lending in a pool: else the same runs would come back.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "hansa/planner.hpp"
#include "protocol/controller/policy/site_policy.hpp"
#include "protocol/handoff/host.hpp"

namespace hansa {

class Reclaimer {
 public:
  // The arguments that are passed by reference must outlive this object.
  Reclaimer(Planner& planner, Host& host, SitePolicy& policy) : planner_(planner), host_(host), policy_(policy) {}
  // Call it after Host is restored.
  void restore(Now now, const std::map<std::string, std::uint64_t>& facts);

  void follow(Now now, const std::vector<Host::Change>& changes, Effects& out);
  void follow_all(Now now, Effects& out);
  void checkpoint_made(Now now, const RunKey& key, Effects& out);
  void learn(Now now, const LoadReported& load, Effects& out);
  // Sends the notices that are due. Call it after Planner::starts().
  void give_notices(Now now, Effects& out);

  // Schedules a lent run's notice so that the run is gone by `gone_by`, if its least run allows. A restart forgets it.
  void vacate(const RunKey& key, Instant gone_by, const Reason& why);
  // `hansa reclaim`: all lent runs leave, and nothing is lent for `pause` after that. A `pause` of 0 resumes lending.
  ApiReply order(Now now, const std::string& pool_name, Duration pause, Effects& out);

  // Whether a pause has ended since the last call.
  bool take_resumed() { return std::exchange(has_resumed_, false); }
  std::optional<Instant> deadline() const;

 private:
  struct Tenant {
    Instant saved_at = Instant::min();
    Instant gone_by = end_of_time;
    Reason why;
  };

  void follow(Now now, const RunKey& key, Effects& out);
  LentRun loan_of(Now now, const Host::Run& run, const Tenant& tenant) const;
  void arm(const Host::Run& run, const Tenant& tenant);
  Reclaimed leaving(Now now, const std::string& pool) const;
  bool extend_orders_to_new_pools();
  void update_pauses(Now now, Effects& out);

  Planner& planner_;
  Host& host_;
  SitePolicy& policy_;
  std::map<RunKey, Tenant> tenants_;  // runs with a loan, until they are over
  Timers<RunKey> notices_;
  std::map<std::string, Instant> ordered_;  // pools that an operator has reclaimed, and until when
  std::set<std::string> wanted_;            // pools for which the batch system's own users wait
  std::set<std::string> seen_;              // the pools at the last report, to recognise new ones
  bool has_resumed_ = false;
};

}  // namespace hansa

// RunQueue: keeps the planner's queue as the host's records are, and starts what the planner says.
//
// A run that waits is in the planner's queue, one that was started holds its units there, and one that is over is gone
// from it. The units of a bid go to the run that the bid became, or become free with it.
#pragma once

#include <set>
#include <vector>

#include "hansa/planner.hpp"
#include "protocol/controller/policy/site_policy.hpp"
#include "protocol/effects.hpp"
#include "protocol/handoff/host.hpp"
#include "protocol/handoff/origin.hpp"

namespace hansa {

class RunQueue {
 public:
  // `bid_hold`: how long units stay held for a run that took a bid up. All that is referred to outlives the queue.
  RunQueue(SiteName self, const StoreId& store, Duration bid_hold, Planner& planner, Host& host, Origin& origin,
           SitePolicy& policy)
      : self_(std::move(self)),
        store_(store),
        bid_hold_(bid_hold),
        planner_(planner),
        host_(host),
        origin_(origin),
        policy_(policy) {}

  void follow(Now now, const std::vector<Host::Change>& changes);
  void start_runs(Now now, Effects& out);
  // A run that has not ended needs its units no more.
  void free_units(const RunKey& run);
  // Policy is another one: what guests have is counted anew.
  void count_guests(Now now);
  // The planner asks for every run that waits.
  void put_waiting(Now now);
  // Runs that still get their folder give their units back, and queue again once they have it.
  void undo_pending_starts();
  // At the start: the planner learns from the runs that are on record.
  void recall_run_times();

  // Completes what a host says of a guest that waits. Its origin is told again when that is no longer about right.
  void add_estimate(Now now, Progress& progress);
  void tick(Now now, Effects& out);
  std::optional<Instant> deadline() const { return looks_.next(); }

  std::size_t started() const { return occupying_.size(); }

 private:
  bool follow(Now now, const Host::Change& change);
  void start(Now now, const StartDecision& decision, Effects& out);
  void put(Now now, const Host::Run& run);
  void learn_from(const RunRecord& run);
  QueueEntry entry_for(Now now, const Host::Run& run);

  SiteName self_;
  StoreId store_;
  Duration bid_hold_;
  Planner& planner_;
  Host& host_;
  Origin& origin_;
  SitePolicy& policy_;
  std::set<RunKey> occupying_;  // runs that the planner counts as started
  std::set<RunKey> freed_;      // of those, the ones that have given their units back
  // Runs that start on these units once they have their folder. A run without units queues again instead.
  std::map<RunKey, std::optional<Allocation>> getting_folders_;
  std::set<RunKey> got_folders_;
  std::map<RunKey, Instant> told_starts_;
  Timers<RunKey> looks_;
};

}  // namespace hansa

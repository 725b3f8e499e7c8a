// RunQueue: keeps the planner's queue in step with the host's records, and starts the runs that the planner chooses.
//
// A waiting run is in the planner's queue, a started one holds its units there, and one that is over is removed. The
// units held for a bid go to the run that is awarded on it, or are freed when the bid ends.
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
  // `bid_hold`: how long a bid's units stay held for the awarded run. The references must outlive this object.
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
  // Frees the units of a run that has not ended yet, but no longer needs them.
  void free_units(const RunKey& run);
  // Counts the guests' use again, after the policy has changed.
  void count_guests(Now now);
  void put_waiting(Now now);
  // Takes back the units of runs that were chosen to start, but whose job folder is not ready yet. They queue again.
  void undo_pending_starts();
  // At the daemon's start, teaches the planner the run times of the runs in the journal.
  void recall_run_times();

  // Adds the expected start to a waiting guest's Progress. The origin gets a new one when the estimate drifts.
  void add_estimate(Now now, Progress& progress);
  // Tells a guest's origin where an equal run could start now, so that it can send the next one at once.
  void add_room(Now now, Finished& finished);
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
  std::set<RunKey> freed_;      // the runs in `occupying_` that have given their units back
  // Runs whose job folder is being made, with the units on which each then starts. Without units, it queues again.
  std::map<RunKey, std::optional<Allocation>> getting_folders_;
  std::set<RunKey> got_folders_;
  std::map<RunKey, Instant> told_starts_;
  Timers<RunKey> looks_;
};

}  // namespace hansa

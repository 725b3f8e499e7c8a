// MaintenancePlanner: a planner that starts nothing that would run into the site's planned maintenance.
//
// Problem: a planner fills free units at once, and knows of no time from which nothing may run. Idea: this one wraps
// any other planner, and checks by time limits what that would start, hold or promise. A run that would reach into a
// window waits as one that is not ready: it keeps its place and takes no units, so that shorter ones fill the time that
// is left. A request that would reach into one is promised the first gap between windows that is long enough.
//
// While no maintenance is planned, every call goes to the inner planner as it is, and nothing is kept here.
// Invariant: nothing that starts() returns has a time limit that reaches into a window.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <set>
#include <vector>

#include "hansa/planner.hpp"

namespace hansa {

struct MaintenanceWindow {
  Instant from;
  Instant until;

  bool collides(Instant start, Duration limit) const { return start < until && limit > from - start; }
  bool operator==(const MaintenanceWindow&) const = default;
};

class MaintenancePlanner final : public Planner {
 public:
  explicit MaintenancePlanner(std::unique_ptr<Planner> planner) : planner_(std::move(planner)) {}
  MaintenancePlanner(const MaintenancePlanner& other);
  MaintenancePlanner& operator=(const MaintenancePlanner&) = delete;

  // `windows` must be sorted by beginning. Call it also when a window has ended, then put() all waiting runs again.
  void set_windows(std::vector<MaintenanceWindow> windows);
  Planner& inner() { return *planner_; }

  void follow_shares(const ShareOrder& shares) override { planner_->follow_shares(shares); }
  void put(const QueueEntry& entry) override;
  void remove(const RunKey& run) override;
  void occupy(const RunKey& run, const Shared<JobRequest>& request, const Allocation& allocation,
              Instant since) override;
  std::optional<Estimate> hold(const BidId& bid, const Shared<JobRequest>& request, Instant now, Instant until,
                               const PoolNames& only = {}) override;
  void release(const BidId& bid) override { planner_->release(bid); }
  void hold_becomes(const BidId& bid, const QueueEntry& entry, Instant now, Instant until) override;
  void learn(const LoadReported& load, Instant now) override { planner_->learn(load, now); }
  void learn_run_time(const JobRequest& request, Duration elapsed) override {
    planner_->learn_run_time(request, elapsed);
  }
  QueueFacts facts_of(const RunKey& run) const override { return planner_->facts_of(run); }
  std::vector<StartDecision> starts(Instant now) override;
  std::optional<Estimate> estimate(const JobRequest& request, Instant now, const PoolNames& only = {},
                                   std::uint32_t load_percent = 0, ShareId owner = 0) override;
  std::optional<Instant> expected_start(const RunKey& run, Instant now) override;
  std::optional<Instant> deadline() const override { return planner_->deadline(); }
  std::vector<PoolDigest> digest(Instant now) override { return planner_->digest(now); }
  const std::vector<Pool>& pools() const override { return planner_->pools(); }
  std::size_t queue_length() const override { return planner_->queue_length(); }
  bool is_full() const override { return planner_->is_full(); }
  LoanPlanner& loans() override { return planner_->loans(); }
  std::unique_ptr<Planner> clone() const override { return std::make_unique<MaintenancePlanner>(*this); }

 private:
  // Returns the first time from `start` on at which a run with this time limit would overlap no maintenance window.
  Instant first_gap(Instant start, Duration limit) const;
  bool collides(Instant start, Duration limit) const { return first_gap(start, limit) != start; }
  bool collides(const RunKey& run, Instant start) const;
  void postpone(Instant now);
  void forget(const RunKey& run);

  std::unique_ptr<Planner> planner_;
  std::vector<MaintenanceWindow> windows_;
  std::map<RunKey, QueueEntry> waiting_;  // the queue's entries; kept only while there is a window
  std::set<RunKey> postponed_;            // the waiting runs that would run into a window
};

}  // namespace hansa

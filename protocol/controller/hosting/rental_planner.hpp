// RentalPlanner: one queue for the site, and one for each rental.
//
// Problem: a renter's runs must wait only for each other, and nobody else's may reach into the rental. Idea: each
// rental gets a planner of the site's own kind, to which all other nodes are closed. The site's planner has the rented
// nodes closed for the rented days. A run that starts is entered in every planner that may use its nodes.
//
// Without rentals every call goes to the site's planner as it is.
#pragma once

#include <map>
#include <memory>

#include "hansa/planner.hpp"

namespace hansa {

class RentalPlanner final : public Planner {
 public:
  // `planner` must still be empty, because it is cloned for each rental.
  explicit RentalPlanner(std::unique_ptr<Planner> planner) : blank_(planner->clone()), site_(std::move(planner)) {}
  RentalPlanner(const RentalPlanner& other);
  RentalPlanner& operator=(const RentalPlanner&) = delete;

  // Sets the rentals, by name. Returns true if one is new: then put() all waiting runs again, and show() all others.
  bool set_rentals(const std::map<std::string, ClosedNodes>& rented, Instant now);
  // Tells the rentals' planners, except `but`, that the run occupies these units.
  void show(const RunKey& run, const Shared<JobRequest>& request, const Allocation& allocation, Instant since,
            const Planner* but = nullptr);
  const std::shared_ptr<const LoadReported>& load() const { return load_; }

  void follow_shares(const ShareOrder& shares) override;
  void put(const QueueEntry& entry) override;
  void remove(const RunKey& run) override;
  void occupy(const RunKey& run, const Shared<JobRequest>& request, const Allocation& allocation,
              Instant since) override;
  std::optional<Estimate> hold(const BidId& bid, const Shared<JobRequest>& request, Instant now, Instant until,
                               const PoolNames& only = {}) override;
  void release(const BidId& bid) override;
  void hold_becomes(const BidId& bid, const QueueEntry& entry, Instant now, Instant until) override;
  void learn(const LoadReported& load, Instant now) override;
  void close_nodes(const std::vector<ClosedNodes>& closed) override { site_->close_nodes(closed); }
  void learn_run_time(const JobRequest& request, Duration elapsed) override;
  std::vector<StartDecision> starts(Instant now) override;
  std::optional<Estimate> estimate(const JobRequest& request, Instant now, const PoolNames& only = {},
                                   std::uint32_t load_percent = 0, ShareId owner = 0) override;
  std::optional<Instant> expected_start(const RunKey& run, Instant now) override;
  QueueFacts facts_of(const RunKey& run) const override { return planner_of(run).facts_of(run); }
  std::optional<Instant> deadline() const override;
  std::vector<PoolDigest> digest(Instant now) override { return site_->digest(now); }
  const std::vector<Pool>& pools() const override { return site_->pools(); }
  std::size_t queue_length() const override;
  bool is_full() const override { return site_->is_full(); }
  LoanPlanner& loans() override { return site_->loans(); }
  std::unique_ptr<Planner> clone() const override { return std::make_unique<RentalPlanner>(*this); }

 private:
  struct Queue {
    ClosedNodes rented;
    std::unique_ptr<Planner> planner;
  };

  // The queue of the request's rental; null if that rental has none.
  Queue* queue_of(const JobRequest& request);
  Planner& planner_of(const RunKey& run) const;
  std::vector<ClosedNodes> closed_to(const ClosedNodes& rented) const;
  bool add_starts(Queue& queue, Instant now, std::vector<StartDecision>& out);

  std::unique_ptr<Planner> blank_;
  std::unique_ptr<Planner> site_;
  std::map<std::string, Queue> queues_;
  std::map<RunKey, Shared<JobRequest>> requests_;  // the requests of runs that were queued while any rental existed
  std::shared_ptr<const LoadReported> load_;
};

}  // namespace hansa

// RentalService: makes a host's queues and runs follow its rentals.
//
// Rentals are in wall-clock time, and planners use the monotonic clock. So all rentals are converted again whenever a
// contract changes, a day ends or the clock is set, and a second after runs have changed.
#pragma once

#include "protocol/controller/hosting/reclaimer.hpp"
#include "protocol/controller/hosting/rental_planner.hpp"
#include "protocol/controller/hosting/run_queue.hpp"
#include "protocol/controller/site_condition.hpp"

namespace hansa {

struct Billing;

class RentalService {
 public:
  // The arguments that are passed by reference must outlive this object.
  RentalService(const BackendAbilities& abilities, const SiteCondition& condition, RentalPlanner& planner,
                RunQueue& queue, Reclaimer& reclaimer, Host& host, Billing& billing);

  // Applies changed rentals to the planner, the queue and lent runs. Call it before the planner starts any run.
  void follow(Now now, Effects& out);
  void runs_changed(Now now, const std::vector<Host::Change>& changes);
  std::optional<Instant> deadline() const { return look_at_; }

 private:
  bool has_news(Now now);
  Instant instant_at(WallTime time) const;
  void look_by(Instant at) { look_at_ = std::min(at, look_at_.value_or(at)); }
  void plan(Now now);
  void clear_nodes(Now now);
  void return_late_runs(Now now, Effects& out);

  const SiteCondition& condition_;
  RentalPlanner& planner_;
  RunQueue& queue_;
  Reclaimer& reclaimer_;
  Host& host_;
  Billing& billing_;
  Now clocks_{};  // both clocks, read at one moment, so that a wall time always maps to the same instant
  std::uint64_t changes_ = 0;
  std::size_t peers_ready_ = 0;
  std::optional<Instant> look_at_;  // when the rentals are checked next; unset if no rental is open
  std::vector<ClosedNodes> closed_;
};

}  // namespace hansa

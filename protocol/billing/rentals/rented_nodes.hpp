// RentedNodes: which of a host's nodes each rental has, and which are free for a new one. It changes nothing.
#pragma once

#include <functional>
#include <optional>
#include <set>

#include "protocol/billing/rentals/rentals.hpp"
#include "protocol/handoff/host.hpp"

namespace hansa::billing {

using NodeNumbers = std::vector<std::uint32_t>;

struct RunOnNodes {
  const RunRecord* record;
  const Allocation* allocation;
  WallTime end;  // when it reaches its time limit

  bool is_firm() const { return !record->agreement->terms.loan.exists(); }
  const std::string& rental() const { return record->agreement->terms.rental; }
  bool uses_any(const NodeNumbers& ascending) const;
};

class RentedNodes {
 public:
  // The arguments that are passed by reference must outlive this object.
  RentedNodes(const Host& host, const Rentals& rentals) : host_(host), rentals_(rentals) {}

  // --- What the site's controller sets.
  std::function<const Pool*(const std::string&)> pool_named = [](const std::string&) { return nullptr; };
  bool has_batch_system = false;
  std::string reserves_for;                  // see BackendAbilities::reserves_for
  std::shared_ptr<const LoadReported> load;  // the batch system's last successful report
  bool is_closed = false;                    // the site is closed to all guests

  bool needs_reservation() const { return !reserves_for.empty(); }
  // Kubernetes chooses among all nodes of a pool, so only whole pools can be rented there.
  bool rents_whole_pools() const { return has_batch_system && !needs_reservation(); }
  // Whether the planner must close rented nodes to other jobs. Under Slurm, a reservation does that instead.
  bool are_kept_by_planner() const;
  bool is_known() const { return !has_batch_system || load != nullptr; }

  std::vector<RunOnNodes> runs_in(WallTime now, const std::string& pool) const;
  // The nodes that no other rental and no firm run uses during the offer's days. Idle nodes come first.
  NodeNumbers free_for(WallTime now, const RentalOffer& offer, const ContentHash& own_id = {}) const;
  // The whole nodes of Slurm's reservation, if it spans the offer's time.
  NodeNumbers reserved_for(Now now, const RentalOffer& offer) const;
  NodeNumbers of(WallTime now, const Rental& rental) const;
  // How many rented nodes are gone, run another's job, or are idle because no job could start on them.
  std::uint32_t missing_of(WallTime now, const Rental& rental) const;
  // Returns, for each node, when the renter's last run there ended. Nothing while the backend still looks for runs.
  std::optional<std::vector<WallTime>> ends_of_work(WallTime now, const Rental& rental) const;

 private:
  std::optional<LoadReported::Reserved> reservation_of(const RentalOffer& offer) const;
  NodeNumbers claimed_by(const RentalOffer& offer) const;
  bool competes(WallTime now, const Rental& other, const RentalOffer& offer, WallTime until) const;

  const Host& host_;
  const Rentals& rentals_;
};

}  // namespace hansa::billing

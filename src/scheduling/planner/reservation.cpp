#include "src/scheduling/planner/reservation.hpp"

#include <algorithm>
#include <limits>

namespace hansa {
namespace {

// The nodes of a pool as they become free, one expected end after the other, until a shape fits.
class Emptying {
 public:
  Emptying(const PoolLedger& ledger, const Shape& shape, std::vector<NodeResources> at_first = {})
      : free(std::move(at_first)), ledger_(ledger), shape_(shape) {
    for (auto node = free.size(); node < ledger.node_count(); ++node) free.push_back(ledger.free_on(node));
    fitting_ = static_cast<std::size_t>(
        std::count_if(free.begin(), free.end(), [&](const auto& node) { return node.covers(shape.per_node); }));
  }

  Instant run_until_it_fits() {
    std::multimap<Instant, Allocation> none;
    return run_from(Instant::min(), ledger_.quota_allows_from(shape_), none);
  }

  // Like run_until_it_fits(), but from `at`, and not before `not_before`. The `planned` runs free their nodes too.
  Instant run_from(Instant at, Instant not_before, std::multimap<Instant, Allocation>& planned) {
    const auto& ends = ledger_.by_end();
    auto end = ends.upper_bound({at, std::numeric_limits<CommitmentId>::max()});
    for (at = std::max(at, not_before);;) {
      for (; end != ends.end() && end->first <= at; ++end) release(ledger_.commitment(end->second).allocation);
      while (!planned.empty() && planned.begin()->first <= at) release(planned.extract(planned.begin()).mapped());
      if (fitting_ >= shape_.nodes || at >= end_of_time) return at;
      at = std::min(end == ends.end() ? end_of_time : end->first,
                    planned.empty() ? end_of_time : planned.begin()->first);
    }
  }

  Reservation set_aside(Instant start) {
    auto nodes = best_fit(free, shape_.per_node, shape_.nodes);
    for (const auto node : nodes) free[node] -= shape_.per_node;
    return {start, std::move(free), std::move(nodes), ledger_.quota_use_after(start) + PoolUse::of(shape_)};
  }

  std::vector<NodeResources> free;

 private:
  void release(const Allocation& allocation) {
    for (const auto& share : allocation.nodes) {
      if (share.node >= free.size()) continue;
      const bool fitted = free[share.node].covers(shape_.per_node);
      free[share.node] += allocation.per_node;
      if (!fitted && free[share.node].covers(shape_.per_node)) ++fitting_;
    }
  }

  const PoolLedger& ledger_;
  const Shape& shape_;
  std::size_t fitting_ = 0;
};

}  // namespace

Reservation reserve(const PoolLedger& ledger, const Shape& head) {
  Emptying nodes(ledger, head);
  return nodes.set_aside(nodes.run_until_it_fits());
}

void Followers::add(const PoolLedger& ledger, const Reservation& of_head, const Run& head, const Run& run,
                    Instant not_before) {
  const auto& last = reservations_.empty() ? of_head : reservations_.back();
  if (last.start == Instant::min() || last.start >= end_of_time) return;
  if (reservations_.empty()) {
    ends_.clear();
    book(of_head, head);
  }
  Emptying nodes(ledger, run.shape, last.spare);
  reservations_.push_back(nodes.set_aside(nodes.run_from(last.start, not_before, ends_)));
  book(reservations_.back(), run);
}

void Followers::book(const Reservation& reservation, const Run& run) {
  Allocation allocation{.per_node = run.shape.per_node};
  for (const auto node : reservation.nodes) allocation.nodes.push_back({.node = node});
  ends_.emplace(end_after(reservation.start, run.length), std::move(allocation));
}

std::vector<NodeResources> Followers::leave_of(std::vector<NodeResources> spare, const NodeResources& share,
                                               Instant end) const {
  for (const auto& reservation : reservations_) {
    for (std::size_t node = 0; reservation.start < end && node < spare.size(); ++node) {
      if (!reservation.spare[node].covers(share)) spare[node] = {};
    }
  }
  return spare;
}

void Followers::account(const Allocation& allocation, Instant end) {
  for (auto& reservation : reservations_) reservation.account(allocation, end);
}

Instant when_fits(const PoolLedger& ledger, const Shape& shape) {
  return Emptying(ledger, shape).run_until_it_fits();
}

void Reservation::account(const Allocation& allocation, Instant end) {
  if (end <= start) return;
  quota_use = quota_use + PoolUse::of(allocation);
  for (const auto& share : allocation.nodes) {
    if (share.node < spare.size()) spare[share.node] -= allocation.per_node;
  }
}

}  // namespace hansa

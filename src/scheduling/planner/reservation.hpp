// The promise of EASY backfilling (Lifka 1995): the first of a pool's line that can't start now gets the earliest time
// at which the expected ends of what is under way leave it room, and nothing that starts out of turn may delay that.
//
// It is kept node by node. A later request may start now if it ends by `start`, or if it takes only what is `spare`:
// free on its node at `start` with the head's share already set aside, and within the pool's quota then.
#pragma once

#include <map>
#include <optional>
#include <vector>

#include "hansa/types/resources.hpp"
#include "hansa/types/time.hpp"
#include "src/scheduling/planner/pool_ledger.hpp"

namespace hansa {

struct Reservation {
  Instant start = end_of_time;
  std::vector<NodeResources> spare;
  std::vector<std::uint32_t> nodes;  // that were set aside
  PoolUse quota_use = {};            // at `start`, with the head's

  // Something was started (or held) by the rule above, to end at `end`.
  void account(const Allocation& allocation, Instant end);
};

// For a head of this shape. `start` is the beginning of time when it would fit at once, end_of_time when what is under
// way leaves it no room even when all of it has ended.
Reservation reserve(const PoolLedger& ledger, const Shape& head);

// Reservations for runs behind the head, each no earlier than the one before.
class Followers {
 public:
  struct Run {
    Shape shape;
    Duration length;
  };

  void clear() { reservations_.clear(); }
  std::size_t size() const { return reservations_.size(); }
  void add(const PoolLedger& ledger, const Reservation& of_head, const Run& head, const Run& run, Instant not_before);
  void account(const Allocation& allocation, Instant end);
  // `spare` without the nodes on which this share, until `end`, would delay one of them.
  std::vector<NodeResources> leave_of(std::vector<NodeResources> spare, const NodeResources& share, Instant end) const;

 private:
  void book(const Reservation& reservation, const Run& run);

  std::vector<Reservation> reservations_;
  std::multimap<Instant, Allocation> ends_;  // of the runs that have one, after the start of the last
};

// The earliest time at which `shape` would fit if nobody else waited.
Instant when_fits(const PoolLedger& ledger, const Shape& shape);

}  // namespace hansa

// Profile: what each node of a pool has free over the time to come.
//
// Eight free accelerators on eight nodes are no free node, so a sum would promise gangs too early.
#pragma once

#include <cstdint>
#include <vector>

#include "hansa/types/resources.hpp"
#include "hansa/types/time.hpp"
#include "src/scheduling/planner/pool_ledger.hpp"

namespace hansa {

struct Booking {
  Instant start = end_of_time;  // of what never fits
  Duration length{0};
  NodeResources per_node;
  std::vector<std::uint32_t> nodes;
};

class Profile {
 public:
  // Of what is under way. A run that outlasts its expected end counts until its limit.
  Profile(const PoolLedger& ledger, Instant now);

  // The earliest time, from `from` on, at which enough nodes have their share free for so long, within the quota.
  Booking earliest(const Shape& shape, Duration length, Instant from) const;
  void reserve(const Booking& booking);

 private:
  struct Step {
    Instant at;
    NodeResources free;
  };
  using Steps = std::vector<Step>;  // ascending; each holds until the next; the last for ever
  Booking earliest_on_nodes(const Shape& shape, Duration length, Instant from) const;
  Booking earliest_on_one(const NodeResources& share, Duration length, Instant from) const;
  // Any later time, when there is none by `latest`.
  static Step first_gap(const Steps& steps, const NodeResources& share, Duration length, Instant from, Instant latest);
  static void take(Steps& steps, const NodeResources& share, Instant from, Instant until);

  std::vector<Steps> nodes_;
  QuotaProfile quota_;
};

}  // namespace hansa

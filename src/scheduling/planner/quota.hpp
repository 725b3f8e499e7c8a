// Quota: the limits of a pool as a whole, now and over the time to come. Without limits it allows everything.
#pragma once

#include <map>
#include <vector>

#include "hansa/types/pool_limit.hpp"

namespace hansa {

struct Quota {
  std::vector<PoolLimit> limits;

  // From when the quota allows `use`: Instant::min() if it does now, end_of_time if it never will.
  Instant allows_from(const PoolUse& use) const;
  bool allows(const PoolUse& use) const { return allows_from(use) == Instant::min(); }
  // What a run may take on one more node, on top of `use`, up to `wanted`.
  NodeResources room_beside(const PoolUse& use, NodeResources wanted) const;
};

class QuotaProfile {
 public:
  explicit QuotaProfile(Quota quota) : quota_(std::move(quota)) {}

  void take(const PoolUse& use, Instant from, Instant until);
  // The earliest time, from `from` on, at which the quota has room for `use` during `length`.
  Instant earliest(const PoolUse& use, Duration length, Instant from) const;

 private:
  std::map<Instant, PoolUse>::iterator step_at(Instant at);

  Quota quota_;
  std::map<Instant, PoolUse> steps_;  // the use over time; each step holds until the next, and the last is empty
};

}  // namespace hansa

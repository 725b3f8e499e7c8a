// Quota: the limits of a pool as a whole, now and over the time to come. Without limits it allows everything.
#pragma once

#include <map>
#include <vector>

#include "hansa/types/pool_limit.hpp"

namespace hansa {

struct Quota {
  std::vector<PoolLimit> limits;

  // From when on: Instant::min() if it does now, end_of_time if it never will.
  Instant allows_from(const PoolUse& use) const;
  bool allows(const PoolUse& use) const { return allows_from(use) == Instant::min(); }
  // What one more part may take beside `use`, up to `wanted`.
  NodeResources room_beside(const PoolUse& use, NodeResources wanted) const;
};

class QuotaProfile {
 public:
  explicit QuotaProfile(Quota quota) : quota_(std::move(quota)) {}

  void take(const PoolUse& use, Instant from, Instant until);
  // The earliest time, from `from` on, at which the quota has room for `use` for so long.
  Instant earliest(const PoolUse& use, Duration length, Instant from) const;

 private:
  std::map<Instant, PoolUse>::iterator step_at(Instant at);

  Quota quota_;
  std::map<Instant, PoolUse> steps_;  // each holds until the next; the last is empty
};

}  // namespace hansa

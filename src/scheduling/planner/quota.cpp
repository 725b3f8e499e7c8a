#include "src/scheduling/planner/quota.hpp"

#include <algorithm>

#include "src/scheduling/planner/pool_ledger.hpp"

namespace hansa {

Instant Quota::allows_from(const PoolUse& use) const {
  auto from = Instant::min();
  for (const auto& limit : limits) {
    if (!limit.allows(use)) from = std::max(from, limit.until);
  }
  return from;
}

NodeResources Quota::room_beside(const PoolUse& use, NodeResources wanted) const {
  for (const auto& limit : limits) {
    if (!limit.allows(use + PoolUse::of(1, {.cores = 1}))) return {};
    const auto left = minus(limit.most.resources, limit.cost_of(use + PoolUse{.parts = 1}));
    wanted -= minus(wanted, left);
  }
  return wanted;
}

std::map<Instant, PoolUse>::iterator QuotaProfile::step_at(Instant at) {
  const auto next = steps_.lower_bound(at);
  return steps_.try_emplace(next, at, next == steps_.begin() ? PoolUse{} : std::prev(next)->second);
}

void QuotaProfile::take(const PoolUse& use, Instant from, Instant until) {
  if (quota_.limits.empty() || until <= from) return;
  const auto last = step_at(until);
  for (auto step = step_at(from); step != last; ++step) step->second = step->second + use;
}

Instant QuotaProfile::earliest(const PoolUse& use, Duration length, Instant from) const {
  from = std::max(from, quota_.allows_from(use));
  for (auto step = steps_.begin(); step != steps_.end() && step->first < end_after(from, length); ++step) {
    const auto until = std::next(step) == steps_.end() ? end_of_time : std::next(step)->first;
    const auto allowed = quota_.allows_from(step->second + use);
    if (allowed > step->first) from = std::max(from, std::min(allowed, until));
  }
  return from;
}

}  // namespace hansa

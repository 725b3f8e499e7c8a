#include "protocol/controller/closed_pools.hpp"

#include <algorithm>

#include "messages/pools.hpp"

namespace hansa {

ClosedPools::ClosedPools(const LoadReported& load) {
  for (const auto& outlook : load.pools) {
    if (!outlook.ceilings.empty()) ceilings_[outlook.pool] = outlook.ceilings;
    if (!outlook.closed.empty()) ceilings_[outlook.pool].push_back({.limit = {}, .why = outlook.closed});
  }
}

const PoolCeiling* ClosedPools::passed_by(const Shape& shape, const std::string& pool) const {
  const auto ceilings = ceilings_.find(pool);
  if (ceilings == ceilings_.end()) return nullptr;
  const auto is_passed = [&](const PoolCeiling& each) { return !each.limit.allows(PoolUse::of(shape)); };
  const auto passed = std::ranges::find_if(ceilings->second, is_passed);
  return passed == ceilings->second.end() ? nullptr : &*passed;
}

std::optional<ClosedPools::Obstacle> ClosedPools::obstacle_to(const ResourceRequest& request,
                                                              const std::vector<Pool>& pools,
                                                              const std::vector<std::string>& kept_to) const {
  std::optional<Obstacle> first;
  for (const auto& pool : pools) {
    const bool may_use = kept_to.empty() || std::ranges::find(kept_to, pool.name) != kept_to.end();
    if (!may_use) continue;
    if (const auto limit = limit_passed_in(pool, request); !first && !limit.empty())
      first =
          Obstacle{pool.name, limit.code == ReasonCode::above_pool_time ? "PartitionTimeLimit" : "PartitionNodeLimit"};
    const auto shape = shape_in(pool, request);
    if (!shape) continue;
    const auto* ceiling = passed_by(*shape, pool.name);
    if (ceiling == nullptr) return std::nullopt;
    if (!first) first = Obstacle{pool.name, ceiling->why};
  }
  return first;
}

}  // namespace hansa

// SitePolicy: which jobs get a loan, and which may take one back.
#include "protocol/controller/policy/site_policy.hpp"

namespace hansa {

std::optional<LendTerms> SitePolicy::lending_for(const JobRequest& request, const std::string& pool) const {
  if (!request.wishes.rental.empty() || !request.reclaimable.holds()) return std::nullopt;
  const auto& pools = planner_.pools();
  if (const auto known = std::ranges::find(pools, pool, &Pool::name); known != pools.end())
    return rules().lending_in(*known, request.reclaimable);
  return rules().lending_in({.name = pool}, request.reclaimable);  // the run's pool has been removed
}

// Until a site lends, its own jobs count as guests too: differing tenures would split the planner's groups needlessly.
Tenure SitePolicy::tenure_of(const SiteName& origin, const JobRequest& request, bool is_lent) const {
  if (is_lent) return Tenure::lent;
  const bool is_own = (origin.empty() || origin == self_) && !is_platform_user(request.user);
  return lending_.has_begun && is_own && !request.home->family_only ? Tenure::owner : Tenure::guest;
}

// A paused pool must not bid without a loan either: a reclaimed job would return, and could not be preempted again.
std::optional<Reason> SitePolicy::without_paused(PoolNames& names, const JobRequest& request) const {
  if (lending_.paused.empty() || !request.reclaimable.holds()) return std::nullopt;
  PoolNames open;
  std::optional<Reason> why;
  for (const auto& pool : planner_.pools()) {
    if ((!names.empty() && std::ranges::count(names, pool.name) == 0) || !shape_in(pool, request.resources)) continue;
    if (lending_.paused.contains(pool.name) && lending_for(request, pool.name)) {
      why = Reason(ReasonCode::lending_paused, {{"pool", pool.name}});
    } else {
      open.push_back(pool.name);
    }
  }
  if (open.empty()) return why;
  names = std::move(open);
  return std::nullopt;
}

}  // namespace hansa

// SitePolicy: pools that nobody has given a price, at a site that sells its other pools.
#include <algorithm>

#include "protocol/controller/policy/site_policy.hpp"

namespace hansa {

bool SitePolicy::lacks_price(const Policy& policy, const Pool& pool) const {
  const auto is_sold = [](const Pool& other) { return other.price_per_unit_hour > 0; };
  return !policy.has_price(pool) && (policy.names_prices() || std::ranges::any_of(planner_.pools(), is_sold));
}

PoolNames SitePolicy::unpriced_pools() const {
  PoolNames names;
  for (const auto& pool : planner_.pools()) {
    if (lacks_price(rules(), pool)) names.push_back(pool.name);
  }
  return names;
}

// A job on rented nodes needs no price, because the renter pays by its contract.
bool SitePolicy::is_closed_for_lack_of_price(const Policy& policy, const Pool& pool, const JobRequest& request) const {
  return requires_prices_ && request.wishes.rental.empty() && lacks_price(policy, pool);
}

// Whether the missing list price matters. It does not if rules set this guest's price for its whole run.
bool SitePolicy::is_free_by_accident(const Policy& policy, const GuestAsk& ask) const {
  if (!is_closed_for_lack_of_price(policy, ask.pool, ask.request)) return false;
  auto priced = ask.pool;
  priced.price_per_unit_hour = 1;
  const auto price_in_pool = [&](const Pool& pool) {
    const GuestAsk there{.origin = ask.origin,
                         .region = ask.region,
                         .request = ask.request,
                         .pool = pool,
                         .units = ask.units,
                         .at = ask.at,
                         .starts_in = ask.starts_in,
                         .length = ask.length};
    return policy.on_guest(there).price_per_unit_hour;
  };
  return price_in_pool(priced) != price_in_pool(ask.pool);
}

}  // namespace hansa

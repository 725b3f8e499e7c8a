// The prices that an operator changed through the API. They have a file of their own in the state folder, so that the
// daemon never writes to policy.toml. The file is a policy that has only [prices] and [prices.own].
#pragma once

#include <map>
#include <string>

#include "src/scheduling/policy/rules.hpp"
#include "src/site/config/policy_access.hpp"
#include "src/site/config/site_config.hpp"

namespace hansa {

using ChangedPrices = std::map<std::string, PoolPrice>;  // by pool

std::string prices_path(const SiteConfig& config);
Result<ChangedPrices> load_prices(const SiteConfig& config);
Status save_prices(const ChangedPrices& prices, const SiteConfig& config);
// TOML comments that list the changed prices, to append to the policy's text; empty if no price is changed.
std::string remark_on(const ChangedPrices& prices);

PolicyRules with_prices(PolicyRules rules, const ChangedPrices& prices);
PriceList price_list(const PolicyRules& rules, const ChangedPrices& prices, const SiteConfig& config);

}  // namespace hansa

#include "src/site/config/changed_prices.hpp"

#include <algorithm>
#include <cstring>
#include <iomanip>
#include <sstream>

#include "hansa/types/money.hpp"
#include "messages/billing.hpp"
#include "src/base/os/replace_file.hpp"
#include "src/scheduling/policy/prices.hpp"
#include "src/site/config/inventory.hpp"
#include "src/site/config/policy_file.hpp"

namespace hansa {
namespace {

std::string price_tables(const ChangedPrices& prices, const std::string& margin) {
  std::ostringstream list;
  std::ostringstream own;
  for (const auto& [pool, price] : prices) {
    list << margin << std::quoted(pool) << " = " << format_amount(amount_of(price.list)) << '\n';
    if (price.own) own << margin << std::quoted(pool) << " = " << format_amount(amount_of(*price.own)) << '\n';
  }
  return margin + "[prices]\n" + list.str() + (own.str().empty() ? "" : margin + "[prices.own]\n" + own.str());
}

PoolPrice price_by(const PolicyRules& rules, const Pool& pool) {
  return {.list = price_in(rules.prices, pool).value_or(pool.price_per_unit_hour),
          .own = price_in(rules.own_prices, pool)};
}

}  // namespace

std::string prices_path(const SiteConfig& config) {
  return config.state + "/prices.toml";
}

Result<ChangedPrices> load_prices(const SiteConfig& config) {
  ChangedPrices prices;
  if (::access(prices_path(config).c_str(), F_OK) != 0) return prices;
  const auto rules = load_policy(prices_path(config));
  if (!rules) return rules.error();
  for (const auto& [pool, price] : rules->prices) prices[pool] = {price, price_in(rules->own_prices, pool)};
  return prices;
}

Status save_prices(const ChangedPrices& prices, const SiteConfig& config) {
  const auto path = prices_path(config);
  const auto text = "# Written by hansad. These prices override those of policy.toml.\n" + price_tables(prices, "");
  if (const auto read = parse_policy(text, path); !read) return read.error();  // pool "own" may clash with [prices.own]
  if (!replace_file(path, text, {.is_synced = true}))
    return internal_error({ReasonCode::price_not_written, {{"path", path}, {"error", std::strerror(errno)}}});
  Inventory(config).note_present(own_files_of(config));
  return success();
}

std::string remark_on(const ChangedPrices& prices) {
  return prices.empty() ? "" : "\n# Overridden from the web page or the API:\n" + price_tables(prices, "# ");
}

PolicyRules with_prices(PolicyRules rules, const ChangedPrices& prices) {
  for (const auto& [pool, price] : prices) {
    rules.prices[pool] = price.list;
    if (price.own) rules.own_prices[pool] = *price.own;
  }
  return rules;
}

PriceList price_list(const PolicyRules& rules, const ChangedPrices& prices, const SiteConfig& config) {
  const auto sets_price = [](const auto& rule) { return rule.price || rule.price_factor; };
  PriceList list{.currency = config.billing.currency,
                 .has_rules = !rules.price_rules.empty() || std::ranges::any_of(rules.guests, sets_price)};
  const auto in_force = with_prices(rules, prices);
  for (const auto& pool : config.pools) {
    list.pools.push_back({.pool = pool.name,
                          .model = pool.model,
                          .in_force = price_by(in_force, pool),
                          .configured = price_by(rules, pool),
                          .is_changed = prices.contains(pool.name)});
  }
  return list;
}

}  // namespace hansa

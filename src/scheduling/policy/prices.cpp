#include "src/scheduling/policy/prices.hpp"

#include <algorithm>
#include <cmath>

#include "src/scheduling/policy/matching.hpp"

namespace hansa {
namespace {

constexpr std::int64_t minute_ms = 60'000;
constexpr std::int64_t day_ms = minute_ms * 60 * 24;

using PriceRules = std::vector<const PriceRule*>;

PriceRules rules_about(const PolicyRules& rules, const PricedRun& run) {
  PriceRules about;
  for (const auto& rule : rules.price_rules) {
    const bool names_origin = run.origin.empty() ? rule.sites.empty() : is_meant(rule.sites, run.origin);
    if (names_origin && run.pool.is_meant_by(rule.pools)) about.push_back(&rule);
  }
  return about;
}

bool holds_at(const PriceRule& rule, std::int64_t local_ms) {
  const auto day = local_ms / day_ms;
  return day >= rule.first_day.value_or(day) && day <= rule.last_day.value_or(day) &&
         is_open(rule.hours, rule.days, local_time({local_ms}, 0));
}

double price_at(const PriceRules& rules, const PricedRun& run, std::int64_t local_ms) {
  auto pool = run.pool;
  for (const auto* rule : rules) {
    if (pool.size() > 1 && holds_at(*rule, local_ms)) pool.yield_to(rule->pools);
  }
  for (const auto* rule : rules) {
    if (holds_at(*rule, local_ms) && pool.is_meant_by(rule->pools))
      return rule->price.value_or(run.list_price * rule->price_factor.value_or(1));
  }
  return run.list_price;
}

// `parent` is empty for a pool that is derived from none.
std::optional<double> price_by_name(const std::map<std::string, double>& prices, std::string_view pool,
                                    std::string_view parent) {
  std::optional<double> found;
  std::size_t longest = 0;
  for (const auto& [pattern, price] : prices) {
    if (pattern == pool) return price;
    if (pattern.size() <= longest || !is_meant(pattern, pool)) continue;
    if (!parent.empty() && is_meant(pattern, parent) && !pattern.starts_with(parent)) continue;
    longest = pattern.size();
    found = price;
  }
  return found;
}

// A price changes only at midnight, and where the hours of a rule begin or end.
std::int64_t next_change(const PriceRules& rules, std::int64_t local_ms) {
  const auto midnight = local_ms - local_ms % day_ms;
  auto next = midnight + day_ms;
  for (const auto* rule : rules) {
    for (const auto& span : rule->hours) {
      for (const auto edge : {midnight + span.from * minute_ms, midnight + span.to * minute_ms}) {
        if (edge > local_ms) next = std::min(next, edge);
      }
    }
  }
  return next;
}

// Like next_change(), in UTC. A price may also change when the UTC offset does, as for summer time.
std::int64_t next_change_in_utc(const PolicyRules& rules, const PriceRules& about, std::int64_t at_ms) {
  const auto offset_ms = offset_at(rules, {at_ms}) * minute_ms;
  const auto next = next_change(about, at_ms + offset_ms) - offset_ms;
  return std::min(next, next_offset_change(rules, {at_ms}).value_or(WallTime{next}).unix_ms);
}

// Clamps `at` so that its local time is not before 1970.
std::int64_t from_local_1970(const PolicyRules& rules, WallTime at) {
  return std::max(at.unix_ms, -offset_at(rules, {}) * minute_ms);
}

}  // namespace

std::optional<double> price_in(const std::map<std::string, double>& prices, const std::string& pool) {
  return price_by_name(prices, pool, {});
}

std::optional<double> price_in(const std::map<std::string, double>& prices, const Pool& pool) {
  const Lineage names(pool);
  auto price = price_by_name(prices, names[names.size() - 1], {});
  for (auto i = names.size() - 1; i-- > 0;) {
    const auto own = price_by_name(prices, names[i], names[i + 1]);
    price = own ? own : std::max(price, price_by_name(prices, names[i], {}));
  }
  return price;
}

double average_price(const PolicyRules& rules, const PricedRun& run) {
  const auto about = rules_about(rules, run);
  if (about.empty()) return run.list_price;
  const auto length_ms = std::clamp<std::int64_t>(run.length.count() / 1000, 1, 366 * day_ms);  // a peer's value
  const auto start = from_local_1970(rules, run.start);
  double sum = 0;
  for (auto at = start; at < start + length_ms;) {
    const auto next = std::min(next_change_in_utc(rules, about, at), start + length_ms);
    sum += price_at(about, run, at + offset_at(rules, {at}) * minute_ms) * static_cast<double>(next - at);
    at = next;
  }
  return std::round(sum / static_cast<double>(length_ms) * 1e6) / 1e6;
}

std::vector<WallTime> edges_of_prices(const PolicyRules& rules, WallTime from, WallTime until) {
  std::vector<WallTime> edges;
  if (rules.price_rules.empty()) return edges;
  PriceRules all;
  for (const auto& rule : rules.price_rules) all.push_back(&rule);
  for (auto at = next_change_in_utc(rules, all, from_local_1970(rules, from)); at < until.unix_ms;
       at = next_change_in_utc(rules, all, at))
    edges.push_back({at});
  return edges;
}

}  // namespace hansa

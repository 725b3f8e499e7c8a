#include "src/site/config/policy_money.hpp"

#include <chrono>
#include <cmath>
#include <cstdio>

#include "messages/allowed.hpp"
#include "messages/policy.hpp"

namespace hansa::policy_keys {
namespace {

// Accepts a TOML date, or the same date as a quoted string.
std::optional<toml::date> date_of(const toml::node& node) {
  const auto text = node.value_exact<std::string>();
  if (!text) return node.value_exact<toml::date>();
  unsigned year = 0;
  unsigned month = 0;
  unsigned day = 0;
  char more = 0;
  if (text->size() != 10 || std::sscanf(text->c_str(), "%4u-%2u-%2u%c", &year, &month, &day, &more) != 3)
    return std::nullopt;
  return toml::date(year, month, day);
}

Key date_key(const char* name, std::optional<std::int64_t>& days) {
  return {name, ReasonCode::allows_date, [&days](const toml::node& node) {
            const auto given = date_of(node);
            if (!given) return false;
            const auto date = std::chrono::year(given->year) / given->month / given->day;
            days = std::chrono::sys_days(date).time_since_epoch().count();
            return date.ok();
          }};
}

Status read_price_rule(const toml::table& table, const std::string& file, PriceRule& rule) {
  std::string name;  // accepted as a note for people, and not used
  auto status =
      read_keys(table, file, "[[prices.rule]]",
                {name_key(name), patterns_key("pools", rule.pools), patterns_key("sites", rule.sites),
                 hours_key(rule.hours), days_key(rule.days), date_key("from", rule.first_day),
                 date_key("until", rule.last_day), price_key("price", [&](double price) { rule.price = price; }),
                 price_key("price_factor", [&](double factor) { rule.price_factor = factor; })});
  if (!status) return status;
  if (rule.price.has_value() == rule.price_factor.has_value())
    return mistake(file, table, ReasonCode::price_rule_needs_price);
  if (rule.first_day && rule.last_day && *rule.first_day > *rule.last_day)
    return mistake(file, table, ReasonCode::price_rule_ends_early);
  return success();
}

Status read_price_rules(const toml::node& node, const std::string& file, std::vector<PriceRule>& rules) {
  if (!node.is_array_of_tables()) return mistake(file, node, ReasonCode::price_rules_malformed);
  for (const auto& item : *node.as_array()) {
    if (auto status = read_price_rule(*item.as_table(), file, rules.emplace_back()); !status) return status;
  }
  return success();
}

Status take_value(const Key& key, const toml::node& node, const std::string& file, const std::string& where) {
  if (key.take(node)) return success();
  return mistake(
      file, node,
      {ReasonCode::table_value_not_allowed, {{"key", key.name}, {"table", where}, {"allowed", key.allowed}}});
}

Key pool_price_key(const std::string& pool, std::map<std::string, double>& prices) {
  return price_key(pool.c_str(), [&](double price) { prices[pool] = price; });
}

// A pool may itself be called "own" or "rule". A number as the value tells it from the tables of those names.
Status read_price_entry(const std::string& name, const toml::node& node, const std::string& file, PolicyRules& rules) {
  if (name == "rule" && !node.is_number()) return read_price_rules(node, file, rules.price_rules);
  if (name != "own" || !node.is_table()) return take_value(pool_price_key(name, rules.prices), node, file, "[prices]");
  for (const auto& [pool, price] : in_order_of_file(*node.as_table())) {
    if (auto status = take_value(pool_price_key(pool, rules.own_prices), *price, file, "[prices.own]"); !status)
      return status;
  }
  return success();
}

}  // namespace

Key amount_key(const char* name, std::function<void(std::int64_t)> take) {
  auto key = price_key(name, [give = std::move(take)](double amount) { give(std::llround(amount * 1e6)); });
  key.allowed = ReasonCode::allows_credit;
  return key;
}

Status read_prices(const toml::table& table, const std::string& file, PolicyRules& rules) {
  for (const auto& [name, node] : in_order_of_file(table)) {
    if (auto status = read_price_entry(name, *node, file, rules); !status) return status;
  }
  return success();
}

Status read_credit(const toml::table& table, const std::string& file, PolicyRules& rules) {
  for (const auto& [origin, node] : in_order_of_file(table)) {
    std::int64_t limit = 0;
    const auto key = amount_key(origin.c_str(), [&](std::int64_t amount) { limit = amount; });
    if (auto status = take_value(key, *node, file, "[credit]"); !status) return status;
    if (origin == "otherwise") {
      rules.credit_otherwise = limit;
    } else {
      rules.credit.push_back({origin, limit});
    }
  }
  return success();
}

}  // namespace hansa::policy_keys

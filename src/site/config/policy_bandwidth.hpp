#pragma once

#include "messages/links.hpp"
#include "src/site/config/policy_keys.hpp"

namespace hansa::policy_keys {

inline Key mbit_key(std::uint64_t& bytes_per_second) {
  return {"mbit_s", ReasonCode::allows_mbit, [&bytes_per_second](const toml::node& node) {
            const auto mbit = node.is_number() ? node.value_or(0.0) : 0.0;
            if (!(mbit >= 1 && mbit <= 1e6)) return false;
            bytes_per_second = static_cast<std::uint64_t>(mbit * 1e6 / 8);
            return true;
          }};
}

inline Status read_bandwidth_rule(const toml::table& table, const std::string& file, BandwidthRule& rule) {
  auto status = read_keys(
      table, file, "[[bandwidth.rule]]",
      {patterns_key("sites", rule.sites), hours_key(rule.hours), days_key(rule.days), mbit_key(rule.bytes_per_second)});
  if (status && rule.bytes_per_second == 0) return mistake(file, table, ReasonCode::rule_without_mbit);
  return status;
}

}  // namespace hansa::policy_keys

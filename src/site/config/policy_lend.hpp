#pragma once

#include "messages/lending.hpp"
#include "src/site/config/policy_keys.hpp"

namespace hansa::policy_keys {

inline Key loan_time_key(const char* name, Duration& value) {
  return {name, ReasonCode::allows_loan_time, [name, &value](const toml::node& node) {
            const auto text = node.value_exact<std::string>();
            std::optional<Duration> span;
            if (!span_key(name, span).take(node) && (!text || parse_duration_s(*text) != 0u)) return false;
            value = span.value_or(Duration{0});
            return value <= loan_time_max;
          }};
}

inline Status read_lend_rules(const toml::node& node, const std::string& file, std::vector<LendRule>& rules) {
  if (!node.is_array_of_tables()) return mistake(file, node, ReasonCode::lend_rules_malformed);
  for (const auto& table : *node.as_array()) {
    auto& rule = rules.emplace_back();
    auto& terms = rule.terms;
    auto status =
        read_keys(*table.as_table(), file, "[[lend]]",
                  {patterns_key("pools", rule.pools),
                   share_key("price_factor", [&terms](double factor) { terms.price_factor = factor; }),
                   loan_time_key("notice", terms.loan.notice), loan_time_key("least_run", terms.loan.least_run),
                   loan_time_key("yields_to", terms.yields_to)});
    if (!status) return status;
    if (terms.loan.notice == Duration{0}) return mistake(file, table, ReasonCode::lend_needs_notice);
  }
  return success();
}

}  // namespace hansa::policy_keys

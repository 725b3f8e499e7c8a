#pragma once

#include "messages/allowed.hpp"
#include "src/site/config/policy_keys.hpp"
#include "src/site/config/units.hpp"

namespace hansa::policy_keys {

inline Key size_key(std::optional<std::uint64_t>& bytes) {
  return {"size_max", ReasonCode::allows_size, [&bytes](const toml::node& node) {
            bytes = parse_size(node.value_or(std::to_string(node.value_or(std::int64_t{-1}))));
            return bytes.has_value();
          }};
}

inline Status read_volume_rule(const toml::table& table, const std::string& file, const std::string& name,
                               VolumeRule& rule) {
  return read_keys(table, file, "[" + name + "]",
                   {choice_key("decide", rule.accept, ReasonCode::allows_accept_or_decline, "accept", "decline"),
                    patterns_key("origins", rule.sites), size_key(rule.bytes_max)});
}

inline Status read_system_rule(const toml::table& table, const std::string& file, SystemRule& rule) {
  const auto is_absolute = [](std::string_view text) { return text.size() > 1 && text.starts_with('/'); };
  return read_keys(table, file, "[system]",
                   {patterns_key("sites", rule.sites), regions_key("regions", rule.regions),
                    texts_key("keep", ReasonCode::allows_absolute_paths, rule.kept, is_absolute)});
}

}  // namespace hansa::policy_keys

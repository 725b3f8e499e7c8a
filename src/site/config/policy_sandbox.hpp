#pragma once

#include "messages/allowed.hpp"
#include "messages/policy.hpp"
#include "src/base/os/ip_range.hpp"
#include "src/site/config/policy_keys.hpp"

namespace hansa::policy_keys {

// The most address ranges in network.allow. Each range becomes a route in every guest's network.
inline constexpr std::size_t reachable_max = 256;

inline bool take_reachable(const toml::array& list, std::vector<std::string>& ranges) {
  for (const auto& item : list) {
    if (ranges.size() == reachable_max || !parse_ipv4_range(ranges.emplace_back(item.value_or(std::string()))))
      return false;
  }
  return true;
}

inline Status read_networks(const toml::table& table, const std::string& file, PolicyRules& rules) {
  const std::map<std::string, GuestNetwork> networks{{"host", GuestNetwork::host},
                                                     {"internet", GuestNetwork::internet},
                                                     {"outbound", GuestNetwork::outbound},
                                                     {"none", GuestNetwork::none}};
  for (const auto& [guest, node] : in_order_of_file(table)) {
    const auto network = networks.find(node->value_exact<std::string>().value_or(""));
    if (network == networks.end()) {
      if (guest != "allow") return mistake(file, *node, {ReasonCode::guest_network_invalid, {{"key", guest}}});
      if (!node->is_array() || !take_reachable(*node->as_array(), rules.reachable))
        return mistake(file, *node, ReasonCode::reachable_invalid);
    } else if (guest == "otherwise") {
      rules.network_otherwise = network->second;
    } else {
      rules.networks.push_back({guest, network->second});
    }
  }
  return success();
}

// A list of guest patterns, such as "org:*", written like the keys of [network]. An empty list means nobody.
inline Key guests_key(const char* name, std::vector<std::string>& guests) {
  auto key = texts_key(name, ReasonCode::allows_patterns, guests,
                       [](std::string_view text) { return !text.empty() && text.find_first_of(" ,") == text.npos; });
  key.take = [take = key.take](const toml::node& node) {
    return (node.is_array() && node.as_array()->empty()) || take(node);
  };
  return key;
}

inline Status read_sandbox(const toml::table& table, const std::string& file, PolicyRules& rules) {
  std::vector<std::string> cluster;
  auto status =
      read_keys(table, file, "[sandbox]", {guests_key("unfiltered", rules.unfiltered), guests_key("cluster", cluster)});
  if (table.contains("cluster")) rules.cluster = cluster;
  return status;
}

inline Status read_reach(const toml::table& table, const std::string& file, PolicyRules& rules) {
  return read_keys(table, file, "[reach]",
                   {guests_key("users", rules.reach_users), guests_key("except", rules.reach_except)});
}

}  // namespace hansa::policy_keys

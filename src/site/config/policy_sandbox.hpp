#pragma once

#include <algorithm>

#include "messages/allowed.hpp"
#include "messages/policy.hpp"
#include "src/base/os/ip_range.hpp"
#include "src/site/config/policy_keys.hpp"

namespace hansa::policy_keys {

// The most address ranges in network.allow. Each range becomes a route in every guest's network.
inline constexpr std::size_t reachable_max = 256;

// For an entry such as "10.8.0.1/16", names the address and the range that its writer may mean.
inline Reason why_no_range(const std::string& entry) {
  const auto slash = std::min(entry.find('/'), entry.size());
  const auto address = parse_ipv4_range(entry.substr(0, slash));
  const auto size = parse_ipv4_range("0.0.0.0" + entry.substr(slash));
  if (!address || !size) return {ReasonCode::range_unreadable, {{"entry", entry}}};
  const auto first = prefix_of(address->first, size->bits);
  auto range = std::to_string(first[12]);
  for (std::size_t i = 13; i < first.size(); ++i) range += "." + std::to_string(first.at(i));
  return {ReasonCode::range_has_host_bits,
          {{"entry", entry}, {"address", entry.substr(0, slash)}, {"range", range + entry.substr(slash)}}};
}

inline Status read_reachable(const toml::node& list, const std::string& file, std::vector<std::string>& ranges) {
  if (!list.is_array() || list.as_array()->size() > reachable_max)
    return mistake(file, list, ReasonCode::reachable_invalid);
  for (const auto& item : *list.as_array()) {
    if (!item.is_string()) return mistake(file, item, ReasonCode::reachable_invalid);
    if (!parse_ipv4_range(ranges.emplace_back(item.value_or(std::string()))))
      return mistake(file, item, {ReasonCode::reachable_invalid, {{"why", why_no_range(ranges.back())}}});
  }
  return success();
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
      if (auto read = read_reachable(*node, file, rules.reachable); !read) return read;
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

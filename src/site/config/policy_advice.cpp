#include "src/site/config/policy_advice.hpp"

#include <algorithm>
#include <map>
#include <sstream>

#include "messages/config.hpp"
#include "messages/policy.hpp"
#include "src/base/os/ip_range.hpp"
#include "src/node/shim/sandbox/guest_routes.hpp"
#include "src/scheduling/policy/matching.hpp"
#include "src/site/config/policy_file.hpp"

namespace hansa {
namespace {

// The names and patterns that a policy uses, each with the table or rule in which it stands.
class UsedNames {
 public:
  void add(const std::string& where, const std::string& name) { used_.emplace_back(where, name); }
  void add(const std::string& where, const std::vector<std::string>& names) {
    for (const auto& name : names) add(where, name);
  }
  void add(const std::string& where, const std::map<std::string, double>& by_name) {
    for (const auto& entry : by_name) add(where, entry.first);
  }
  // Adds the site of each user, such as "wujiang" for "ana@wujiang".
  void add_sites_of(const std::string& where, const std::vector<std::string>& users) {
    for (const auto& user : users) {
      if (const auto at = user.rfind('@'); at != std::string::npos) add(where, user.substr(at + 1));
    }
  }

  const auto& all() const { return used_; }
  auto matching_none_of(const std::set<std::string>& known) const {
    auto unknown = used_;
    std::erase_if(unknown, [&](const auto& use) {
      return known.contains(use.second) ||
             std::ranges::any_of(known, [&](const std::string& name) { return is_meant(use.second, name); });
    });
    return unknown;
  }

 private:
  std::vector<std::pair<std::string, std::string>> used_;
};

std::string rule_called(const std::string& name) {
  return "rule '" + name + "'";
}

UsedNames pools_in_keys(const PolicyRules& rules) {
  UsedNames used;
  used.add("[prices]", rules.prices);
  used.add("[prices.own]", rules.own_prices);
  used.add("kept_by_pool", rules.kept_by_pool);
  return used;
}

UsedNames sites_used_by(const PolicyRules& rules) {
  UsedNames used;
  const auto add_rule = [&](const auto& rule) {
    used.add(rule_called(rule.name), rule.sites);
    used.add_sites_of(rule_called(rule.name), rule.users);
  };
  std::ranges::for_each(rules.guests, add_rule);
  std::ranges::for_each(rules.send, add_rule);
  for (const auto& rule : rules.price_rules) used.add("[[prices.rule]]", rule.sites);
  for (const auto& rule : rules.bandwidth) used.add("[[bandwidth.rule]]", rule.sites);
  for (const auto& rule : rules.credit) used.add("[credit]", rule.origin);
  for (const auto& rule : rules.weights) {
    if (rule.kind == ShareKind::site) used.add("[weights.sites]", rule.name);
  }
  for (const auto& rule : rules.accounts) used.add_sites_of("[accounts]", {rule.guest});
  for (const auto& rule : rules.networks) used.add_sites_of("[network]", {rule.guest});
  used.add("[datasets]", rules.datasets.sites);
  used.add("[environments]", rules.environments.sites);
  used.add("[system]", rules.system.sites);
  used.add("[images]", rules.images.origins);
  used.add_sites_of("[sandbox]", rules.unfiltered);
  used.add_sites_of("[sandbox]", rules.cluster.value_or(std::vector<std::string>()));
  used.add_sites_of("[reach]", rules.reach_users);
  used.add_sites_of("[reach]", rules.reach_except);
  return used;
}

}  // namespace

bool has_free_keys(const std::string& table) {
  return table == "[prices]" || table == "[prices.own]" || table == "[credit]" || table == "[accounts]" ||
         table == "[network]" || table.starts_with("[weights.");
}

std::vector<Reason> unknown_pools_in(const PolicyRules& rules, const std::set<std::string>& pools) {
  auto used = pools_in_keys(rules);
  for (const auto& rule : rules.guests) used.add(rule_called(rule.name), rule.pools);
  for (const auto& rule : rules.price_rules) used.add("[[prices.rule]]", rule.pools);
  for (const auto& rule : rules.lend) used.add("[[lend]]", rule.pools);
  std::string names;
  for (const auto& pool : pools) names += (names.empty() ? "" : ", ") + pool;
  const auto known = names.empty() ? Reason(ReasonCode::no_pools) : said(names);
  std::vector<Reason> found;
  for (const auto& [where, pool] : used.matching_none_of(pools))
    found.push_back({ReasonCode::policy_pool_unknown, {{"table", where}, {"pool", pool}, {"known", known}}});
  return found;
}

std::vector<Reason> unknown_sites_in(const PolicyRules& rules, const std::set<std::string>& sites) {
  std::vector<Reason> found;
  for (const auto& [where, site] : sites_used_by(rules).matching_none_of(sites))
    found.push_back({ReasonCode::rule_site_unknown, {{"table", where}, {"site", site}}});
  return found;
}

std::vector<Reason> misplaced_policy_keys(const PolicyRules& rules) {
  auto used = pools_in_keys(rules);
  for (const auto& rule : rules.credit) used.add("[credit]", rule.origin);
  for (const auto& rule : rules.weights) used.add("[weights]", rule.name);
  for (const auto& rule : rules.accounts) used.add("[accounts]", rule.guest);
  for (const auto& rule : rules.networks) used.add("[network]", rule.guest);
  std::vector<Reason> found;
  for (const auto& [where, key] : used.all()) {
    if (const auto place = place_of_policy_key(key); !place.empty())
      found.push_back({ReasonCode::setting_read_as_name, {{"key", key}, {"table", where}, {"right", place}}});
  }
  return found;
}

std::vector<Reason> futile_ranges_in(const PolicyRules& rules) {
  std::vector<Reason> found;
  for (const auto& entry : rules.reachable) {
    if (const auto range = parse_ipv4_range(entry); range && is_inside_guests_network(*range))
      found.push_back({ReasonCode::reachable_is_guests_own, {{"entry", entry}}});
  }
  return found;
}

// Looks the key up in the sample policy, which shows every setting below its table.
Reason place_of_policy_key(const std::string& key) {
  static const auto tables_by_key = [] {
    std::map<std::string, std::string> tables;
    std::istringstream lines{std::string(sample_policy())};
    std::string table;
    for (std::string line; std::getline(lines, line);) {
      if (line.starts_with('#')) line.erase(0, 1);
      if (line.starts_with('[')) table = line;
      const auto end = line.find(' ');
      if (end == 0 || end != line.find(" = ") || end == std::string::npos || has_free_keys(table)) continue;
      auto& list = tables[line.substr(0, end)];
      list += (list.empty() ? "" : ", ") + table;
    }
    return tables;
  }();
  const auto found = tables_by_key.find(key);
  if (found == tables_by_key.end()) return {};
  if (found->second.empty()) return ReasonCode::above_tables;
  return {ReasonCode::below_table, {{"tables", found->second}}};
}

}  // namespace hansa

#include "src/site/config/policy_file.hpp"

#include <pwd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <set>

#include "hansa/types/utf8.hpp"
#include "messages/allowed.hpp"
#include "messages/config.hpp"
#include "messages/policy.hpp"
#include "messages/site_files.hpp"
#include "src/base/os/file_start.hpp"
#include "src/base/toml/parse_toml.hpp"
#include "src/scheduling/policy/rule_policy.hpp"
#include "src/site/config/advice.hpp"
#include "src/site/config/policy_advice.hpp"
#include "src/site/config/policy_bandwidth.hpp"
#include "src/site/config/policy_images.hpp"
#include "src/site/config/policy_keys.hpp"
#include "src/site/config/policy_lend.hpp"
#include "src/site/config/policy_money.hpp"
#include "src/site/config/policy_sandbox.hpp"
#include "src/site/config/policy_volumes.hpp"
#include "src/site/config/policy_weights.hpp"
#include "src/site/config/time_zone.hpp"

namespace hansa {
namespace {

namespace keys = policy_keys;

class PolicyReader {
 public:
  PolicyReader(const std::string& file, std::int32_t utc_offset_minutes) : file_(file) {
    rules_.utc_offset_minutes = utc_offset_minutes;
  }

  Result<PolicyRules> read(const toml::table& root) {
    for (const auto& [word, node] : root) {
      const auto name = std::string(word.str());
      const auto* table = node.as_table();
      if (name == "time_zone" || name == "through_centres") continue;
      if (name == "lend") {
        if (auto status = keys::read_lend_rules(node, file_, rules_.lend); !status) return status.error();
        continue;
      }
      if (!known(name)) {
        return keys::mistake(file_, node,
                             with_place_in_config({ReasonCode::policy_table_unknown, {{"key", name}}}, name));
      }
      if (table == nullptr) return keys::mistake(file_, node, {ReasonCode::key_must_be_table, {{"key", name}}});
      if (auto status = read_table(name, *table); !status) return explained(status.error(), name, *table);
    }
    if (auto status = read_zone(root); !status) return status.error();
    if (auto status = read_opt_in(root); !status) return status.error();
    return std::move(rules_);
  }

 private:
  // A setting that was appended to a table of names is refused for its value, which would mislead.
  Error explained(Error error, const std::string& name, const toml::table& table) const {
    const auto heading = "[" + name + "]";
    if (!has_free_keys(heading)) return error;
    for (const auto& [key, node] : table) {
      const auto place = key == "otherwise" ? Reason() : place_of_policy_key(std::string(key.str()));
      if (place.empty() && !place_of_setting(key.str()).empty())
        return usage_error(with_place_in_config(reason_of(error), key.str()));
      if (place.empty()) continue;
      return keys::mistake(
          file_, node,
          {ReasonCode::setting_in_wrong_table, {{"key", key.str()}, {"table", heading}, {"right", place}}});
    }
    return error;
  }

  static bool known(const std::string& name) {
    return name == "guests" || name == "send" || name == "images" || name == "datasets" || name == "environments" ||
           name == "prices" || name == "accounts" || name == "users" || name == "network" || name == "credit" ||
           name == "weights" || name == "sandbox" || name == "bandwidth" || name == "reach" || name == "system";
  }

  // The zone stands above the first table, or in [guests], where it takes the place of utc_offset.
  Status read_zone(const toml::table& root) {
    const auto* on_top = root.get("time_zone");
    const auto* in_guests = root["guests"]["time_zone"].node();
    const auto* node = in_guests != nullptr ? in_guests : on_top;
    if (node == nullptr) return success();
    if (root["guests"]["utc_offset"] || (on_top != nullptr && in_guests != nullptr))
      return keys::mistake(file_, *node, ReasonCode::time_zone_twice);
    if (!node->is_string()) return keys::mistake(file_, *node, ReasonCode::time_zone_not_named);
    auto zone = read_time_zone(node->value_or(std::string()));
    if (!zone) return keys::mistake(file_, *node, reason_of(zone.error()));
    rules_.time_zone = std::move(*zone);
    return success();
  }

  Status read_opt_in(const toml::table& root) {
    const auto* node = root.get("through_centres");
    if (node == nullptr) return success();
    rules_.through_centres = node->value_or(false);
    return node->is_boolean() ? success() : keys::mistake(file_, *node, ReasonCode::through_centres_invalid);
  }

  Status read_table(const std::string& name, const toml::table& table) {
    if (name == "guests") return read_guests(table);
    if (name == "images") return keys::read_images(table, file_, rules_.images);
    if (name == "send") return read_send(table);
    if (name == "datasets") return keys::read_volume_rule(table, file_, name, rules_.datasets);
    if (name == "environments") return keys::read_volume_rule(table, file_, name, rules_.environments);
    if (name == "system") return keys::read_system_rule(table, file_, rules_.system);
    if (name == "bandwidth") return read_bandwidth(table);
    if (name == "users") return read_users(table);
    if (name == "network") return keys::read_networks(table, file_, rules_);
    if (name == "reach") return keys::read_reach(table, file_, rules_);
    if (name == "sandbox") return keys::read_sandbox(table, file_, rules_);
    if (name == "weights") return keys::read_weights(table, file_, rules_.weights);
    if (name == "credit") return keys::read_credit(table, file_, rules_);
    return name == "prices" ? keys::read_prices(table, file_, rules_) : read_accounts(table);
  }

  // The rules of a table, [[guests.rule]] and the like, each read by `read_one`.
  template <class Rule>
  keys::Key rules_key(std::vector<Rule>& rules, Status (PolicyReader::*read_one)(const toml::table&, Rule&)) {
    return {"rule", ReasonCode::allows_rules, [this, &rules, read_one](const auto& node) {
              const auto* tables = node.as_array();
              if (tables == nullptr || !tables->is_homogeneous(toml::node_type::table)) return false;
              for (const auto& item : *tables) {
                Rule rule;
                if (auto status = (this->*read_one)(*item.as_table(), rule); !status) {
                  inner_ = status.error();
                  return true;
                }
                rules.push_back(std::move(rule));
              }
              return true;
            }};
  }

  // A mistake within a rule says more than that the rule is wrong.
  Status read_with_rules(const toml::table& table, const std::string& where, const std::vector<keys::Key>& known) {
    auto status = keys::read_keys(table, file_, where, known);
    if (status && inner_) return *inner_;
    return status;
  }

  Status read_guests(const toml::table& table) {
    const auto take_by_pool = [this](const toml::node& node) {
      const auto* pools = node.as_table();
      if (pools == nullptr) return false;
      for (const auto& [pool, value] : *pools) {
        const auto share = value.template value<double>();
        if (!value.is_number() || !share || !(*share >= 0 && *share <= 1)) return false;
        rules_.kept_by_pool[std::string(pool.str())] = *share;
      }
      return true;
    };
    return read_with_rules(
        table, "[guests]",
        {keys::choice_key("otherwise", rules_.accept_otherwise, ReasonCode::allows_accept_or_decline, "accept",
                          "decline"),
         keys::share_key("kept_for_own_users", [this](double share) { rules_.kept_for_own_users = share; }),
         keys::Key{
             "kept_by_pool",
             {ReasonCode::allows_table_example, {{"kind", ReasonCode::allows_shares}, {"example", "{ a100 = 0.5 }"}}},
             take_by_pool},
         keys::share_key("share_of_one_site_max", [this](double share) { rules_.share_of_one_site_max = share; }),
         keys::Key{"time_zone", {}, [](const toml::node&) { return true; }},  // read_zone() judges it
         keys::offset_key(rules_.utc_offset_minutes), rules_key(rules_.guests, &PolicyReader::read_guest_rule)});
  }

  Status read_guest_rule(const toml::table& table, GuestRule& rule) {
    auto status = keys::read_keys(
        table, file_, "[[guests.rule]]",
        {keys::name_key(rule.name),
         keys::choice_key("decide", rule.accept, ReasonCode::allows_accept_or_decline, "accept", "decline"),
         keys::patterns_key("sites", rule.sites), keys::regions_key("regions", rule.regions),
         keys::patterns_key("users", rule.users), keys::patterns_key("pools", rule.pools),
         keys::count_key("accelerators_max", rule.accelerators_max), keys::count_key("nodes_max", rule.nodes_max),
         keys::span_key("time_max", rule.time_max), keys::hours_key(rule.hours), keys::days_key(rule.days),
         keys::price_key("price", [&rule](double price) { rule.price = price; }),
         keys::price_key("price_factor", [&rule](double factor) { rule.price_factor = factor; }),
         keys::share_key("share_max", [&rule](double share) { rule.share_max = share; })});
    if (!status) return status;
    if (rule.price && rule.price_factor) {
      return keys::mistake(file_, table, ReasonCode::rule_has_two_prices);
    }
    return check_decided(table, "[[guests.rule]]", rule.name);
  }

  Status read_bandwidth(const toml::table& table) {
    return read_with_rules(
        table, "[bandwidth]",
        {keys::mbit_key(rules_.bandwidth_otherwise), rules_key(rules_.bandwidth, &PolicyReader::read_cap)});
  }

  Status read_cap(const toml::table& table, BandwidthRule& rule) {
    return keys::read_bandwidth_rule(table, file_, rule);
  }

  Status read_send(const toml::table& table) {
    return read_with_rules(
        table, "[send]",
        {keys::choice_key("otherwise", rules_.send_otherwise, ReasonCode::allows_allow_or_keep, "allow", "keep"),
         rules_key(rules_.send, &PolicyReader::read_send_rule)});
  }

  Status read_send_rule(const toml::table& table, SendRule& rule) {
    auto status =
        keys::read_keys(table, file_, "[[send.rule]]",
                        {keys::name_key(rule.name),
                         keys::choice_key("decide", rule.allow, ReasonCode::allows_allow_or_keep, "allow", "keep"),
                         keys::patterns_key("users", rule.users), keys::patterns_key("names", rule.names),
                         keys::patterns_key("sites", rule.sites), keys::regions_key("regions", rule.regions),
                         keys::switch_key("with_files", rule.with_files)});
    return status ? check_decided(table, "[[send.rule]]", rule.name) : status;
  }

  // What a rule does must be written down: a default would be read over.
  Status check_decided(const toml::table& table, const std::string& where, const std::string& name) {
    if (name.empty()) return keys::mistake(file_, table, {ReasonCode::rule_without_name, {{"table", where}}});
    if (!table.contains("decide"))
      return keys::mistake(file_, table, {ReasonCode::rule_without_decision, {{"rule", name}}});
    if (!names_.insert(where + name).second)
      return keys::mistake(file_, table, {ReasonCode::rule_twice, {{"rule", name}}});
    return success();
  }

  static std::vector<keys::Key> limit_keys(UserLimits& limits) {
    return {keys::count_key("jobs_max", limits.jobs), keys::count_key("accelerators_max", limits.accelerators),
            keys::count_key("submissions_per_minute_max", limits.submissions_per_minute)};
  }

  Status read_users(const toml::table& table) {
    auto known = limit_keys(rules_.users_otherwise);
    known.push_back(rules_key(rules_.users, &PolicyReader::read_user_rule));
    known.push_back(
        keys::amount_key("descendants_cost_max", [this](std::int64_t most) { rules_.descendants_cost_max = most; }));
    return read_with_rules(table, "[users]", known);
  }

  Status read_user_rule(const toml::table& table, UserRule& rule) {
    auto known = limit_keys(rule.limits);
    known.push_back(keys::patterns_key("users", rule.users));
    auto status = keys::read_keys(table, file_, "[[users.rule]]", known);
    if (!status) return status;
    return rule.users.empty() ? Status(keys::mistake(file_, table, ReasonCode::rule_without_users)) : success();
  }

  Status read_accounts(const toml::table& table) {
    for (const auto& [guest, node] : keys::in_order_of_file(table)) {
      const auto account = node->value_exact<std::string>();
      if (!account || !keys::is_account(*account))
        return keys::mistake(file_, *node, {ReasonCode::guest_account_invalid, {{"key", guest}}});
      if (guest == "otherwise") {
        rules_.account_otherwise = *account;
      } else {
        rules_.accounts.push_back({guest, *account});
      }
    }
    return success();
  }

  const std::string& file_;
  PolicyRules rules_;
  std::set<std::string> names_;
  std::optional<Error> inner_;
};

Status check_account(const std::string& name, uid_t daemon) {
  const auto* account = ::getpwnam(name.c_str());
  if (account == nullptr) {
    return usage_error({ReasonCode::guest_account_unknown, {{"account", name}}});
  }
  if (account->pw_uid == 0) return usage_error({ReasonCode::guest_account_is_root, {{"account", name}}});
  if (daemon != 0 && account->pw_uid != daemon) {
    return usage_error({ReasonCode::guest_account_needs_root, {{"account", name}}});
  }
  return success();
}

}  // namespace

Result<PolicyRules> parse_policy(std::string_view text, const std::string& name, std::int32_t utc_offset_minutes) {
  if (text.size() > policy_bytes_max) return usage_error({ReasonCode::policy_too_large, {{"path", name}}});
  try {
    const auto root = parse_toml(text, name);
    if (!root) return root.error();
    return PolicyReader(name, utc_offset_minutes).read(*root);
  } catch (const std::exception& problem) {
    return internal_error({ReasonCode::site_file_not_read, {{"path", name}, {"error", problem.what()}}});
  }
}

Result<std::string> read_policy_text(const std::string& path) {
  auto bytes = read_file_start(path, policy_file_bytes_max);
  if (!bytes) return not_found({ReasonCode::policy_not_read, {{"path", path}, {"error", std::strerror(errno)}}});
  if (bytes->size() > policy_file_bytes_max) return usage_error({ReasonCode::policy_too_large, {{"path", path}}});
  return text_of_file(std::move(*bytes));
}

Result<PolicyRules> load_policy(const std::string& path) {
  const auto text = read_policy_text(path);
  return text ? parse_policy(*text, path) : text.error();
}

Status check_policy_accounts(const PolicyRules& rules, uid_t daemon) {
  for (const auto& rule : rules.accounts) {
    if (auto status = check_account(rule.account, daemon); !status) return status;
  }
  return rules.account_otherwise.empty() ? success() : check_account(rules.account_otherwise, daemon);
}

std::shared_ptr<const Policy> make_policy(PolicyRules rules) {
  if (rules == PolicyRules{.utc_offset_minutes = rules.utc_offset_minutes, .time_zone = rules.time_zone})
    return nullptr;
  return std::make_shared<const RulePolicy>(std::move(rules));
}

}  // namespace hansa

// RulePolicy: what a guest gets once it is accepted: its account, its network, its rights and shells.
//
// For a guest behind a centre, `origin` is the result of name_of_owner().
#include <algorithm>

#include "src/scheduling/policy/party.hpp"
#include "src/scheduling/policy/rule_policy.hpp"

namespace hansa {
namespace {

// The id of the only organisation whose members a pattern can match; empty if there is no such one.
std::string_view organisation_named_by(std::string_view pattern) {
  const auto id = pattern.starts_with("org:") ? pattern.substr(4, organisation_id_size) : "";
  return id.size() == organisation_id_size && id.find_first_of("*?[@") == std::string_view::npos ? id : "";
}

bool may_match_organisations(std::string_view pattern) {
  const auto literal = pattern.substr(0, pattern.find_first_of("*?["));
  return literal.starts_with("org:") || (literal != pattern && std::string_view("org:").starts_with(literal));
}

bool is_account_of_one_organisation(const PolicyRules& rules, const std::string& account, std::string_view id) {
  return !id.empty() && account != rules.account_otherwise &&
         std::ranges::all_of(rules.accounts, [&](const auto& rule) {
           return rule.account != account || organisation_named_by(rule.guest) == id;
         });
}

// The networks that the rules give to a guest.
struct NetworksNamed {
  std::optional<GuestNetwork> granted;  // nothing: the backend's usual one
  std::vector<GuestNetwork> bounds;     // of earlier rules that name the guest's centre, or a site that it may hide
};

int narrowness(GuestNetwork network) {
  if (network == GuestNetwork::host) return 0;
  if (network == GuestNetwork::outbound) return 1;
  return network == GuestNetwork::internet ? 2 : 3;
}

NetworksNamed networks_named(const PolicyRules& rules, const Party& party, std::string_view user) {
  NetworksNamed named{.granted = rules.network_otherwise, .bounds = {}};
  for (const auto& rule : rules.networks) {
    if (party.is_user_allowed_by({rule.guest}, user)) {
      named.granted = rule.network;
      break;
    }
    if (rule.network != GuestNetwork::host && rule_applies(party.is_user_refused_by({rule.guest}, user), rules))
      named.bounds.push_back(rule.network);
  }
  return named;
}

}  // namespace

std::string RulePolicy::account_of(const SiteName& origin, std::string_view user) const {
  for (const auto& rule : rules_.accounts) {
    if (Party(origin).is_user_allowed_by({rule.guest}, user)) return rule.account;
  }
  return rules_.account_otherwise;
}

bool RulePolicy::may_reach(const SiteName& origin, std::string_view user) const {
  const Party party(origin);
  return !rules_.reach_users.empty() && party.is_user_allowed_by(rules_.reach_users, user) &&
         (rules_.reach_except.empty() || !rule_applies(party.is_user_refused_by(rules_.reach_except, user), rules_));
}

// A pattern stands in for the users that it matches: a rule of [accounts] that matches its text matches them too.
bool RulePolicy::lets_organisations_share_account() const {
  return rules_.cluster && std::ranges::any_of(*rules_.cluster, [&](const std::string& pattern) {
           const auto at = pattern.find('@');
           const auto account =
               account_of({at == std::string::npos ? "*" : pattern.substr(at + 1)}, pattern.substr(0, at));
           return may_match_organisations(pattern) &&
                  !is_account_of_one_organisation(rules_, account, organisation_named_by(pattern));
         });
}

// The cluster's network is more than `none` or `outbound` allow.
GuestRights RulePolicy::rights_of(const SiteName& origin, std::string_view user) const {
  const Party party(origin);
  const auto is_among = [&](const auto& guests) { return !guests.empty() && party.is_user_allowed_by(guests, user); };
  const auto restricts = [](std::optional<GuestNetwork> network) {
    return network == GuestNetwork::none || network == GuestNetwork::outbound;
  };
  const auto networks = networks_named(rules_, party, user);
  const bool is_restricted = restricts(networks.granted) || std::ranges::any_of(networks.bounds, restricts);
  return {
      .reachable = rules_.reachable,
      .unfiltered = is_among(rules_.unfiltered),
      .may_use_cluster = !is_restricted && (rules_.cluster ? is_among(*rules_.cluster) : !is_platform_user(user)),
      .may_use_cluster_apart = !is_restricted && (!rules_.cluster || is_among(*rules_.cluster)),
      .has_own_account = is_account_of_one_organisation(rules_, account_of(origin, user), organisation_named_by(user))};
}

// A bound may only narrow the backend's usual network, which is `internet` at its narrowest.
std::optional<GuestNetwork> RulePolicy::network_of(const SiteName& origin, std::string_view user) const {
  auto named = networks_named(rules_, Party(origin), user);
  if (named.bounds.empty()) return named.granted;
  named.bounds.push_back(named.granted.value_or(GuestNetwork::internet));
  return std::ranges::max(named.bounds, {}, narrowness);
}

}  // namespace hansa

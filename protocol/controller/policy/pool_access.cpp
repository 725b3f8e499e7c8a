// SitePolicy: narrows the pools that the policy allows a job to those that the batch system opens to its account.
#include <algorithm>

#include "hansa/types/dataset_link.hpp"
#include "hansa/types/site_abilities.hpp"
#include "messages/datasets.hpp"
#include "messages/images.hpp"
#include "messages/pools.hpp"
#include "protocol/controller/policy/site_policy.hpp"

namespace hansa {

const PoolAccess::Closed* SitePolicy::closed_to(const SiteName& origin, const JobRequest& request) const {
  const auto& all = access_.closed;
  if (all.empty()) return nullptr;
  std::string account;
  if (policy_ && (origin != self_ || is_platform_user(request.user)))
    account = policy_->account_of(name_for_rules(origin, request), request.user);
  if (abilities_.gives_account_to(request.user, rights_of(origin, request)))
    account = abilities_.organisation_accounts.front();  // all these accounts should have equal pool access
  if (origin == self_ && request.home->runs_as_account) account = request.home->account;
  auto found = all.find({origin.value, account});
  if (found == all.end() && origin != self_) found = all.find({PoolAccess::any_guest, account});
  return found == all.end() ? nullptr : &found->second;
}

const Policy& SitePolicy::rules() const {
  static const Policy defaults;
  return whole_policy_ ? *whole_policy_ : defaults;
}

GuestRights SitePolicy::rights_of(const SiteName& origin, const JobRequest& request) const {
  auto rights = rules().rights_of(name_for_rules(origin, request), request.user);
  if (!abilities_.organisation_accounts.empty()) rights.may_use_cluster = rights.may_use_cluster_apart;
  return rights;
}

bool SitePolicy::lets_organisations_meet() const {
  return abilities_.guards_cluster && abilities_.organisation_accounts.empty() &&
         rules().lets_organisations_share_account();
}

bool SitePolicy::denies_cluster(const SiteName& origin, const JobRequest& request) const {
  return abilities_.guards_cluster &&
         (origin != self_ || is_platform_user(request.user) || request.home->family_only) &&
         !rights_of(origin, request).may_use_cluster;
}

std::optional<Reason> SitePolicy::keep_open(PoolNames& names, const SiteName& origin, const JobRequest& request) const {
  if (std::ranges::count(request.resources.labels, reach_label) > 0 &&
      !rules().may_reach(name_for_rules(origin, request), request.user))
    return ReasonCode::reach_not_allowed;
  if (const auto& holders = access_.account_holders;
      holders && !holders->contains(account_holder(origin, request.user)) &&
      abilities_.gives_account_to(request.user, rights_of(origin, request)))
    return ReasonCode::organisation_accounts_taken;
  const auto* closed = closed_to(origin, request);
  const bool lacks_cluster = denies_cluster(origin, request);
  // For other sites' jobs, a policy has already checked that the pool has a price.
  const bool needs_price = requires_prices_ && (origin == self_ ? is_platform_user(request.user) : !policy_);
  if (closed == nullptr && !lacks_cluster && !needs_price) return std::nullopt;
  PoolNames open;
  std::optional<Reason> why;
  for (const auto& pool : planner_.pools()) {
    const auto shape = shape_in(pool, request.resources);
    if ((!names.empty() && std::ranges::count(names, pool.name) == 0) || !shape) continue;
    if (lacks_cluster && needs_cluster(request.resources, shape->nodes)) {
      const bool lacks_account = is_platform_user(request.user) && abilities_.organisation_accounts.empty();
      why = lacks_account ? ReasonCode::cluster_needs_accounts : ReasonCode::cluster_not_allowed;
    } else if (needs_price && is_closed_for_lack_of_price(rules(), pool, request)) {
      why = Reason(ReasonCode::pool_has_no_price, {{"pool", pool.name}});
    } else if (closed == nullptr || !closed->contains(pool.name)) {
      open.push_back(pool.name);
    } else if (!why) {
      why = closed->at(pool.name);
    }
  }
  if (!why || open.empty()) return why;
  names = std::move(open);
  return std::nullopt;
}

// Whether the job needs an object store, but would have no network here. A sandbox needs `outbound` for any network.
bool SitePolicy::cuts_off_object_store(const SiteName& origin, const JobRequest& request) const {
  if (std::ranges::count(request.wishes.host_labels, object_stores_label) == 0) return false;
  const auto network =
      rules().network_of(name_for_rules(origin, request), request.user).value_or(abilities_.usual_network);
  if (network == GuestNetwork::none || network == GuestNetwork::host) return network == GuestNetwork::none;
  if (!abilities_.offers(GuestNetwork::outbound) || abilities_.way_out == WayOut::none) return true;
  return network == GuestNetwork::internet && abilities_.way_out != WayOut::internet &&
         rules().rights_of(name_for_rules(origin, request), request.user).reachable.empty();
}

static const char* rule_that_says(const Reason& why) {
  if (why.code == ReasonCode::reach_not_allowed) return "reach";
  return why.code == ReasonCode::pool_has_no_price ? "prices" : "slurm";
}

GuestTerms SitePolicy::terms_for(Now now, const SiteName& origin, const JobRequest& request) const {
  auto terms = terms_of_policy(now, origin, request);
  if (terms.accepted && std::ranges::count(request.wishes.host_labels, apptainer_label) > 0 &&
      abilities_.filters_calls && !rules().rights_of(name_for_rules(origin, request), request.user).unfiltered)
    return {.accepted = false, .pools = {}, .rule = "sandbox", .why = ReasonCode::apptainer_filtered};
  if (terms.accepted && cuts_off_object_store(origin, request))
    return {.accepted = false, .pools = {}, .rule = "network", .why = ReasonCode::object_store_cut_off};
  if (auto why = terms.accepted ? keep_open(terms.pools, origin, request) : std::nullopt)
    return {.accepted = false, .pools = {}, .rule = rule_that_says(*why), .why = std::move(*why)};
  if (auto why = terms.accepted ? without_paused(terms.pools, request) : std::nullopt)
    return {.accepted = false, .pools = {}, .rule = "lend", .why = std::move(*why)};
  return terms;
}

PoolNames SitePolicy::pools_at_home(const JobRequest& request) const {
  auto names = home_pools(planner_.pools(), request.resources);
  keep_open(names, self_, request);
  return names;
}

}  // namespace hansa

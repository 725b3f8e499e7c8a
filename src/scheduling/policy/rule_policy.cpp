#include "src/scheduling/policy/rule_policy.hpp"

#include <algorithm>
#include <cmath>
#include <cstdio>

#include "hansa/types/site.hpp"
#include "src/scheduling/policy/image_rules.hpp"
#include "src/scheduling/policy/matching.hpp"
#include "src/scheduling/policy/party.hpp"
#include "src/scheduling/policy/prices.hpp"

namespace hansa {
namespace {

bool lies_in(const std::vector<std::string>& regions, const std::string& region) {
  return regions.empty() ||
         std::any_of(regions.begin(), regions.end(), [&](const auto& wanted) { return within_region(region, wanted); });
}

std::uint64_t accelerators_of(const GuestAsk& ask) {
  return ask.pool.has_accelerators() ? ask.units : 0;
}

// Nodes are not counted for a job that asks for compute as such: it takes as many as the units need.
std::uint64_t nodes_of(const GuestAsk& ask) {
  const auto shape = shape_in(ask.pool, ask.request.resources);
  return shape ? shape->nodes : ask.request.resources.nodes;
}

Meant named_by(const GuestRule& rule, const GuestAsk& ask) {
  const Party party(ask);
  const auto& user = ask.request.user;
  if (!rule.accept) return std::min(party.is_refused_by(rule.sites), party.is_user_refused_by(rule.users, user));
  const bool has_regions = !rule.regions.empty();
  const bool is_allowed =
      party.is_allowed_by(rule.sites, has_regions) && party.is_user_allowed_by(rule.users, user, has_regions);
  return is_allowed ? Meant::yes : Meant::no;
}

Meant named_by(const SendRule& rule, const SendAsk& ask) {
  const Party party(ask.site, ask.is_behind_centre);
  if (!rule.allow) return party.is_refused_by(rule.sites);
  return party.is_allowed_by(rule.sites, !rule.regions.empty()) ? Meant::yes : Meant::no;
}

// Whether the rule speaks of this guest at all.
bool is_about(const GuestRule& rule, const GuestAsk& ask, const Lineage& pool, const PolicyRules& rules) {
  return rule_applies(named_by(rule, ask), rules) && lies_in(rule.regions, ask.region) && pool.is_meant_by(rule.pools);
}

// The first of its other conditions that does not hold; empty when all do.
Reason what_fails(const GuestRule& rule, const GuestAsk& ask, std::int32_t utc_offset_minutes) {
  if (rule.accelerators_max && accelerators_of(ask) > *rule.accelerators_max) {
    return {ReasonCode::too_many_accelerators, {{"most", *rule.accelerators_max}, {"asked", accelerators_of(ask)}}};
  }
  if (rule.nodes_max && nodes_of(ask) > *rule.nodes_max) {
    return {ReasonCode::too_many_nodes, {{"most", *rule.nodes_max}, {"asked", nodes_of(ask)}}};
  }
  const auto limit = ask.request.resources.time_limit;
  if (rule.time_max && limit > *rule.time_max) {
    return {ReasonCode::too_long, {{"most_s", *rule.time_max}, {"asked_s", limit}}};
  }
  const auto at = local_time(ask.at, utc_offset_minutes);
  if (!is_open(rule.hours, rule.days, at)) {
    char time[32];
    std::snprintf(time, sizeof time, "%02u:%02u", at.minute / 60, at.minute % 60);
    return {ReasonCode::outside_hours,
            {{"hours", format_hours(rule.hours, rule.days)}, {"time", time}, {"day", day_word(at.day)}}};
  }
  return {};
}

// A rule that accepts counts also if the job exceeds its bounds. Else an inherited rule would lift those bounds.
Lineage lineage_for(const GuestAsk& ask, const PolicyRules& rules) {
  Lineage pool(ask.pool);
  for (const auto& rule : rules.guests) {
    if (pool.size() > 1 && is_about(rule, ask, pool, rules) &&
        (rule.accept || what_fails(rule, ask, rules.utc_offset_minutes).empty()))
      pool.yield_to(rule.pools);
  }
  return pool;
}

double kept_in(const Lineage& pool, const PolicyRules& rules) {
  for (std::size_t i = 0; i < pool.size(); ++i) {
    if (const auto own = rules.kept_by_pool.find(std::string(pool[i])); own != rules.kept_by_pool.end())
      return own->second;
  }
  return rules.kept_for_own_users;
}

Reason against_volume(const PolicyRules& rules, const Volume& volume, const GuestAsk& ask) {
  if (volume.kind == VolumeKind::image) return {};
  const auto& rule = volume.kind == VolumeKind::dataset ? rules.datasets : rules.environments;
  const auto kind = to_word(volume.kind);
  if (!rule.accept || !Party(ask).is_allowed_by(rule.sites))
    return {ReasonCode::volume_not_taken, {{"kind", kind}, {"site", ask.origin.value}}};
  if (!rule.bytes_max || volume.bytes <= *rule.bytes_max) return {};
  return {ReasonCode::volume_above_policy, {{"kind", kind}, {"bytes", volume.bytes}, {"most_bytes", *rule.bytes_max}}};
}

std::uint64_t part_of(std::uint64_t units, double share) {
  return static_cast<std::uint64_t>(std::floor(static_cast<double>(units) * share + 1e-9));
}

}  // namespace

GuestRuling RulePolicy::on_guest(const GuestAsk& ask) const {
  if (auto why = against_images(rules_.images, ask.request.volumes, &ask))
    return {.accepted = false, .rule = "images", .why = std::move(*why)};
  for (const auto& volume : ask.request.volumes) {
    if (auto why = against_volume(rules_, volume, ask); !why.empty())
      return {.accepted = false, .rule = std::string(to_word(volume.kind)) + "s", .why = std::move(why)};
  }
  const auto pool = lineage_for(ask, rules_);
  // A rental's contract takes the place of prices, shares and limits. A rule against named users still holds.
  if (!ask.request.wishes.rental.empty()) {
    const auto about_user = std::ranges::find_if(rules_.guests, [&](const GuestRule& rule) {
      return !rule.users.empty() && is_about(rule, ask, pool, rules_) &&
             (rule.accept || what_fails(rule, ask, offset_at(rules_, ask.at)).empty());
    });
    return about_user == rules_.guests.end() || about_user->accept ? GuestRuling{.rule = "rental"}
                                                                   : ruling_of(*about_user, ask);
  }
  const GuestRule* closest = nullptr;
  Reason failed;
  for (const auto& rule : rules_.guests) {
    if (!is_about(rule, ask, pool, rules_)) continue;
    auto fails = what_fails(rule, ask, offset_at(rules_, ask.at));
    if (fails.empty()) return ruling_of(rule, ask);
    if (closest == nullptr && rule.accept) {
      closest = &rule;
      failed = std::move(fails);
    }
  }
  auto ruling = without_rule(ask);
  if (ruling.accepted || closest == nullptr) return ruling;
  ruling.rule = closest->name;
  ruling.why = std::move(failed);
  return ruling;
}

GuestRuling RulePolicy::ruling_of(const GuestRule& rule, const GuestAsk& ask) const {
  const auto usual = usual_price(ask);
  GuestRuling ruling{
      .accepted = rule.accept,
      .rule = rule.name,
      .why = rule.accept ? ReasonCode::accepted_by_rule : ReasonCode::declined_by_rule,
      .price_per_unit_hour = loan_factor(ask) * rule.price.value_or(usual * rule.price_factor.value_or(1))};
  if (named_by(rule, ask) == Meant::perhaps) ruling.why = ReasonCode::centres_not_opted_into;
  if (ruling.accepted) hold_to_shares(ask, &rule, ruling);
  return ruling;
}

GuestRuling RulePolicy::without_rule(const GuestAsk& ask) const {
  GuestRuling ruling{.accepted = rules_.accept_otherwise,
                     .rule = "otherwise",
                     .why = rules_.accept_otherwise ? ReasonCode::guests_accepted : ReasonCode::guests_declined,
                     .price_per_unit_hour = loan_factor(ask) * usual_price(ask)};
  if (ruling.accepted) hold_to_shares(ask, nullptr, ruling);
  return ruling;
}

// Both bounds count what guests were promised, not only what runs.
void RulePolicy::hold_to_shares(const GuestAsk& ask, const GuestRule* rule, GuestRuling& ruling) const {
  const auto kept = kept_in(Lineage(ask.pool), rules_);
  const auto decline = [&](const char* name, ReasonId code, double part, std::uint64_t room, std::uint64_t has) {
    ruling.accepted = false;
    ruling.rule = name;
    ruling.why = {code,
                  {{"share", part}, {"promised", has}, {"room", room}, {"pool", ask.pool.name}, {"asked", ask.units}}};
  };
  const auto room = part_of(ask.pool.units(), 1 - kept);
  if (kept > 0 && ask.units_of_guests + ask.units > room && !lending_in(ask.pool, ask.request.reclaimable)) {
    return decline("kept-for-own-users", ReasonCode::share_of_guests, 1 - kept, room, ask.units_of_guests);
  }
  const auto share =
      rule != nullptr ? rule->share_max.value_or(rules_.share_of_one_site_max) : rules_.share_of_one_site_max;
  const auto room_of_one = part_of(ask.pool.units(), share);
  if (share < 1 && ask.units_of_origin + ask.units > room_of_one) {
    decline("share-of-one-site", ReasonCode::share_of_site, share, room_of_one, ask.units_of_origin);
  }
}

std::optional<LendTerms> RulePolicy::lending_in(const Pool& pool, const LoanWish& wish) const {
  Lineage names(pool);
  for (const auto& rule : rules_.lend) names.yield_to(rule.pools);
  for (const auto& rule : rules_.lend) {
    if (wish.takes(rule.terms.loan) && names.is_meant_by(rule.pools)) return rule.terms;
  }
  return std::nullopt;
}

double RulePolicy::loan_factor(const GuestAsk& ask) const {
  return lending_in(ask.pool, ask.request.reclaimable).value_or(LendTerms{}).price_factor;
}

SendRuling RulePolicy::on_send(const SendAsk& ask) const {
  for (const auto& rule : rules_.send) {
    const bool has_files = ask.request.has_inputs(false);
    const auto named = named_by(rule, ask);
    const bool holds = is_meant(rule.users, ask.request.user) && is_meant(rule.names, ask.request.name) &&
                       rule_applies(named, rules_) && lies_in(rule.regions, ask.region) &&
                       (!rule.with_files || *rule.with_files == has_files);
    if (!holds) continue;
    if (named == Meant::perhaps)
      return {.allowed = false, .rule = rule.name, .why = ReasonCode::centres_not_opted_into};
    return {.allowed = rule.allow,
            .rule = rule.name,
            .why = rule.allow ? Reason(ReasonCode::may_leave)
                              : Reason(ReasonCode::may_not_leave, {{"site", ask.site.value}})};
  }
  return {.allowed = rules_.send_otherwise,
          .rule = "otherwise",
          .why = rules_.send_otherwise ? Reason(ReasonCode::others_may_leave)
                                       : Reason(ReasonCode::no_rule_lets_leave, {{"site", ask.site.value}})};
}

std::optional<Reason> RulePolicy::against_own_image(const JobRequest& request) const {
  return against_images(rules_.images, request.volumes, nullptr);
}

std::uint64_t RulePolicy::bandwidth_max(const SiteName& peer, WallTime at) const {
  for (const auto& rule : rules_.bandwidth) {
    if (rule.sites.empty() != peer.empty() || !is_meant(rule.sites, peer.value)) continue;
    if (is_open(rule.hours, rule.days, local_time(at, offset_at(rules_, at)))) return rule.bytes_per_second;
  }
  return peer.empty() ? rules_.bandwidth_otherwise : 0;
}

UserLimits RulePolicy::limits_of(std::string_view user) const {
  for (const auto& rule : rules_.users) {
    if (is_meant(rule.users, user)) return rule.limits;
  }
  return rules_.users_otherwise;
}

bool RulePolicy::rules_only_reach() const {
  return rules_ == PolicyRules{.utc_offset_minutes = rules_.utc_offset_minutes,
                               .time_zone = rules_.time_zone,
                               .reach_users = rules_.reach_users,
                               .reach_except = rules_.reach_except,
                               .through_centres = rules_.through_centres};
}

double RulePolicy::price_of(const Pool& pool) const {
  return price_in(rules_.prices, pool).value_or(pool.price_per_unit_hour);
}

// A rule that names a price for all origins and hours is as good as a list price.
bool RulePolicy::has_price(const Pool& pool) const {
  const auto always_prices_it = [&](const PriceRule& rule) {
    return rule.price && rule == PriceRule{.pools = rule.pools, .price = rule.price} &&
           Lineage(pool).is_meant_by(rule.pools);
  };
  return Policy::has_price(pool) || price_in(rules_.prices, pool) ||
         std::ranges::any_of(rules_.price_rules, always_prices_it);
}

bool RulePolicy::names_prices() const {
  return std::ranges::any_of(rules_.prices, [](const auto& each) { return each.second > 0; }) ||
         std::ranges::any_of(rules_.price_rules, [](const PriceRule& rule) { return rule.price.value_or(0) > 0; });
}

double RulePolicy::usual_price(const GuestAsk& ask) const {
  const WallTime start{ask.at.unix_ms + ask.starts_in.count() / 1000};
  return average_price(rules_, {Lineage(ask.pool), ask.origin.value, price_of(ask.pool), start,
                                ask.length.value_or(ask.request.resources.time_limit)});
}

double RulePolicy::public_price(const Pool& pool, WallTime start, Duration length) const {
  return average_price(rules_, {Lineage(pool), "", price_of(pool), start, length});
}

double RulePolicy::own_price(const Pool& pool, WallTime start, Duration length) const {
  if (const auto own = price_in(rules_.own_prices, pool)) return *own;
  return public_price(pool, start, length);
}

std::vector<WallTime> RulePolicy::price_changes(WallTime from, WallTime until) const {
  return edges_of_prices(rules_, from, until);
}

double RulePolicy::weight_of(ShareKind kind, std::string_view name) const {
  for (const auto& rule : rules_.weights) {
    if (rule.kind == kind && is_meant(rule.name, name)) return rule.weight;
  }
  return 1;
}

std::optional<std::int64_t> RulePolicy::credit_limit(const SiteName& origin) const {
  for (const auto& rule : rules_.credit) {
    if (is_meant(rule.origin, origin.value)) return rule.limit;
  }
  return rules_.credit_otherwise;
}

}  // namespace hansa

#include "protocol/controller/policy/site_policy.hpp"

#include <algorithm>
#include <iterator>

#include "hansa/types/platform_user.hpp"
#include "hansa/types/pod_images.hpp"
#include "messages/datasets.hpp"
#include "messages/pools.hpp"
#include "protocol/billing/books/pricing.hpp"

namespace hansa {
namespace {

AuditNote guest_note(const SiteName& origin, const JobRequest& request, const GuestTerms& terms) {
  return {.act = "bid",
          .actor = request.user + "@" + origin.value,
          .subject = describe(request.resources),
          .allowed = terms.accepted,
          .text = to_text(terms.why),
          .repeats = true};
}

// Of `names`, or of all pools, those in which the job has an image to run in.
PoolNames with_image(PoolNames names, const std::vector<Pool>& pools, const JobRequest& request,
                     const std::vector<std::string>& labels) {
  const auto lacks_one = [&](const Pool& pool) { return lacks_image_in(pool, request, labels); };
  if (std::ranges::none_of(pools, lacks_one)) return names;
  PoolNames kept;
  for (const auto& pool : pools) {
    if (!lacks_one(pool) && (names.empty() || std::ranges::count(names, pool.name) > 0)) kept.push_back(pool.name);
  }
  return kept.empty() ? names : kept;
}

}  // namespace

static std::shared_ptr<const Policy> if_it_rules_jobs(const std::shared_ptr<const Policy>& policy) {
  return policy && !policy->rules_only_reach() ? policy : nullptr;
}

SitePolicy::SitePolicy(SiteName self, std::string region, const Planner& planner, const Membership& membership,
                       const BackendAbilities& abilities, std::shared_ptr<const Policy> policy)
    : self_(std::move(self)),
      region_(std::move(region)),
      planner_(planner),
      membership_(membership),
      abilities_(abilities),
      whole_policy_(std::move(policy)),
      policy_(if_it_rules_jobs(whole_policy_)) {}

void SitePolicy::exchange(std::shared_ptr<const Policy> policy) {
  whole_policy_ = std::move(policy);
  policy_ = if_it_rules_jobs(whole_policy_);
  guests_ = {};
  lending_.has_begun |= rules().lends();
  shares_.set_policy(policy_);
}

double SitePolicy::price_of(const Pool& pool) const {
  return policy_ ? policy_->price_of(pool) : pool.price_per_unit_hour;
}

double SitePolicy::own_price(Now now, const JobRequest& request, const Pool& pool, Duration starts_in,
                             std::optional<Duration> length) const {
  const WallTime start{now.wall.unix_ms + starts_in / std::chrono::milliseconds(1)};
  if (!policy_) return pool.price_per_unit_hour;
  const auto factor = lending_for(request, pool.name).value_or(LendTerms{}).price_factor;
  const auto time = length.value_or(request.resources.time_limit);
  if (is_platform_user(request.user)) return factor * policy_->public_price(pool, start, time);
  return factor * policy_->own_price(pool, start, time);
}

// --- Guests ---------------------------------------------------------------------------------------------------------

std::string SitePolicy::region_of(const SiteName& site) const {
  if (site == self_) return region_;
  const auto* member = membership_.find(site);
  return member ? member->record->value.region : std::string();
}

// A guest never gets more of the network than policy gives it.
GuestRuling SitePolicy::ruling_by(const Policy& policy, const GuestAsk& ask) const {
  auto ruling = policy.on_guest(ask);
  if (ruling.accepted && is_free_by_accident(policy, ask)) {
    return {.accepted = false,
            .rule = "prices",
            .why = {ReasonCode::pool_has_no_price, {{"pool", ask.pool.name}}},
            .price_per_unit_hour = ruling.price_per_unit_hour};
  }
  if (!ruling.accepted) return ruling;
  const auto network = policy.network_of(name_for_rules(ask.origin, ask.request), ask.request.user);
  if (abilities_.offers(network.value_or(GuestNetwork::host))) return ruling;
  return {.accepted = false, .rule = "network", .why = ReasonCode::network_not_available};
}

GuestRuling SitePolicy::ruling_on(Now now, const SiteName& origin, const JobRequest& request, const Pool& pool,
                                  std::uint64_t units, Duration starts_in, std::optional<Duration> length) const {
  const auto region = region_of_guest(origin, request);
  return ruling_by(*policy_, {.origin = origin,
                              .region = region,
                              .request = request,
                              .pool = pool,
                              .units = units,
                              .at = now.wall,
                              .units_of_guests = guests_.of_pool(pool.name),
                              .units_of_origin = guests_.of_origin(pool.name, origin),
                              .starts_in = starts_in,
                              .length = length});
}

double SitePolicy::guest_price(Now now, const SiteName& origin, const JobRequest& request, const Pool& pool,
                               Duration starts_in, std::optional<Duration> length) const {
  if (!request.wishes.rental.empty()) return 0;
  return policy_ ? ruling_on(now, origin, request, pool, 0, starts_in, length).price_per_unit_hour
                 : pool.price_per_unit_hour;
}

GuestTerms SitePolicy::terms_of_policy(Now now, const SiteName& origin, const JobRequest& request) const {
  GuestTerms terms;
  if (auto why = against_pod_images(request, abilities_.labels, planner_.pools())) {
    terms.accepted = false;
    terms.rule = "images";
    terms.why = std::move(*why);
    return terms;
  }
  if (!policy_) {
    terms.pools = with_image({}, planner_.pools(), request, abilities_.labels);
    return terms;
  }
  terms.accepted = false;
  for (const auto& pool : planner_.pools()) {
    const auto shape = shape_in(pool, request.resources);
    if (!shape || lacks_image_in(pool, request, abilities_.labels)) continue;
    const auto ruling = ruling_on(now, origin, request, pool, shape->units(pool));
    const bool first = !terms.accepted && (ruling.accepted || terms.why.empty());
    if (first) {
      terms.rule = ruling.rule;
      terms.why = ruling.why;
    }
    if (ruling.accepted) terms.pools.push_back(pool.name);
    terms.accepted = !terms.pools.empty();
  }
  return terms;
}

void SitePolicy::note_terms(const SiteName& origin, const JobRequest& request, const GuestTerms& terms,
                            Effects& out) const {
  if (policy_) out.audit.push_back(guest_note(origin, request, terms));
}

void SitePolicy::note_award(const SiteName& from, const AwardTask& task, bool taken_in, Effects& out) const {
  if (!policy_) return;
  out.audit.push_back({.act = "award",
                       .actor = task.request->user + "@" + from.value,
                       .subject = format_job(from, task.run.job),
                       .allowed = taken_in,
                       .text = taken_in ? "accepted as promised" : "refused: this site made no valid bid for it",
                       .repeats = !taken_in});
}

void SitePolicy::offered(const BidId& bid, const SiteName& origin, const Estimate& estimate, bool is_lent) {
  if (!policy_) return;
  guests_.offer(
      bid,
      {.origin = origin, .pool = estimate.pool, .units = units_in(estimate.pool, estimate.shape), .is_lent = is_lent});
}

std::uint64_t SitePolicy::units_in(const std::string& pool_name, const Shape& shape) const {
  const auto& pools = planner_.pools();
  const auto pool = std::find_if(pools.begin(), pools.end(), [&](const Pool& p) { return p.name == pool_name; });
  return pool == pools.end() ? 0 : shape.units(*pool);
}

PoolNames SitePolicy::pools_of(Now now, const Host::Run& run) {
  if (const auto& terms = run.record.agreement->terms; !terms.rental.empty()) return {terms.pool};
  const auto& key = run.record.key;
  if (const auto& request = *run.record.request; run.record.origin == self_ || !policy_) {
    auto named = run.record.origin == self_ ? home_pools(planner_.pools(), request.resources) : PoolNames();
    keep_open(named, run.record.origin, request);
    return with_image(std::move(named), planner_.pools(), request, abilities_.labels);
  }
  const auto* part = guests_.find(key);
  if (part != nullptr && std::ranges::count(planner_.pools(), part->pool, &Pool::name) > 0) return {part->pool};
  auto terms = terms_for(now, run.record.origin, *run.record.request);
  // Taken in is taken in: what policy says now is for those who ask now.
  const auto& pools = planner_.pools();
  for (const auto& pool : pools) {
    const auto shape = shape_in(pool, run.record.request->resources);
    const bool wanted =
        terms.pools.empty() || std::find(terms.pools.begin(), terms.pools.end(), pool.name) != terms.pools.end();
    if (!shape || !wanted) continue;
    guests_.put(key, {.origin = run.record.origin,
                      .pool = pool.name,
                      .units = shape->units(pool),
                      .is_lent = run.record.agreement->terms.loan.exists()});
    return {pool.name};
  }
  return {};
}

void SitePolicy::count(const Host::Run& run) {
  if (!policy_ || run.record.origin == self_ || !run.record.request->wishes.rental.empty()) return;
  const auto& allocation = *run.record.allocation;
  if (allocation.pool.empty()) return;
  const Shape shape{static_cast<std::uint32_t>(allocation.nodes.size()), allocation.per_node};
  guests_.put(run.record.key, {.origin = run.record.origin,
                               .pool = allocation.pool,
                               .units = units_in(allocation.pool, shape),
                               .is_lent = run.record.agreement->terms.loan.exists()});
}

bool SitePolicy::lets_grow(Now now, const SiteName& origin, const JobRequest& request, const PoolNames& pools) const {
  const auto wanted = nodes_wanted(request.resources);
  if (wanted > 0 && denies_cluster(origin, request)) return false;
  if (wanted == 0 || origin == self_ || !policy_) return wanted > 0;
  const auto region = region_of_guest(origin, request);
  const auto& all = planner_.pools();
  return std::all_of(all.begin(), all.end(), [&](const Pool& pool) {
    if (!pools.empty() && std::find(pools.begin(), pools.end(), pool.name) == pools.end()) return true;
    auto largest = request;
    largest.resources.nodes = std::min(wanted, pool.nodes);
    const GuestAsk whole_pool{
        .origin = origin, .region = region, .request = largest, .pool = pool, .units = pool.units(), .at = now.wall};
    const auto ruling = policy_->on_guest(whole_pool);
    return ruling.accepted && ruling.price_per_unit_hour == guest_price(now, origin, request, pool);
  });
}

void SitePolicy::complete_starts(Now now, Effects& out) const {
  for (auto& command : out.backend) {
    auto* start = std::get_if<StartRun>(&command);
    if (start == nullptr) continue;
    const auto& request = *start->request;
    start->may_grow = request.resources.spread.grows && !start->under_lease &&
                      lets_grow(now, start->origin, request, {start->allocation.pool});
    const bool is_foreign = start->is_foreign_at(self_);
    if (!is_foreign && (!start->is_guest_at(self_) || abilities_.usual_network == GuestNetwork::host)) continue;
    const auto name = name_for_rules(start->origin, request);
    if (is_foreign) start->account = rules().account_of(name, request.user);
    start->network = rules().network_of(name, request.user).value_or(abilities_.usual_network);
    start->rights = rights_of(start->origin, request);
  }
}

// --- Jobs of this site's own users ----------------------------------------------------------------------------------

std::optional<Reason> SitePolicy::against_own_job(const JobRequest& request) const {
  auto named = home_pools(planner_.pools(), request.resources);
  if (auto closed = keep_open(named, self_, request)) return closed;
  if (cuts_off_object_store(self_, request)) return ReasonCode::object_store_cut_off;
  if (!policy_) return std::nullopt;
  if (is_platform_user(request.user) &&
      !abilities_.offers(policy_->network_of(self_, request.user).value_or(GuestNetwork::host)))
    return ReasonCode::network_not_available;
  return policy_->against_own_image(request);
}

std::optional<Reason> SitePolicy::why_not_sent(const JobRequest& request, const SiteName& site) const {
  if (!policy_) return std::nullopt;
  const auto region = region_of(site);
  const auto ruling = policy_->on_send({.request = request, .site = site, .region = region});
  if (ruling.allowed) return std::nullopt;
  return Reason(ReasonCode::kept_here, {{"rule", ruling.rule}, {"why", ruling.why}});
}

// --- hansa policy test ----------------------------------------------------------------------------------------------

PolicyAnswer SitePolicy::test(Now now, const TestPolicy& call, const CapacityView& capacity) const {
  const Policy open;
  const Policy& policy = call.draft ? *call.draft : policy_ ? *policy_ : open;
  const Now at{.instant = now.instant, .wall = call.at.known() ? call.at : now.wall};
  PolicyAnswer answer;
  if (call.origin == self_) {
    answer.lines = sending_lines(policy, call, capacity);
  } else {
    answer.lines = guest_lines(policy, at, call);
    answer.account = policy.account_of(name_for_rules(call.origin, *call.request), call.request->user);
  }
  answer.accepted =
      std::any_of(answer.lines.begin(), answer.lines.end(), [](const PolicyLine& line) { return line.accepted; });
  return answer;
}

std::vector<PolicyLine> SitePolicy::guest_lines(const Policy& policy, Now at, const TestPolicy& call) const {
  std::vector<PolicyLine> lines;
  const auto region = call.region.empty() ? region_of(call.origin) : call.region;
  for (const auto& pool : planner_.pools()) {
    const auto shape = shape_in(pool, call.request->resources);
    if (!shape) {
      const auto limit = limit_passed_in(pool, call.request->resources);
      lines.push_back({.place = pool.name, .why = limit.empty() ? Reason(ReasonCode::pool_does_not_fit) : limit});
      continue;
    }
    const auto units = shape->units(pool);
    const auto ruling = ruling_by(policy, {.origin = call.origin,
                                           .region = region,
                                           .request = *call.request,
                                           .pool = pool,
                                           .units = units,
                                           .at = at.wall,
                                           .units_of_guests = guests_.of_pool(pool.name),
                                           .units_of_origin = guests_.of_origin(pool.name, call.origin)});
    lines.push_back({.place = pool.name,
                     .accepted = ruling.accepted,
                     .rule = ruling.rule,
                     .why = ruling.why,
                     .price_per_hour = billing::price_per_hour(pool, *shape, ruling.price_per_unit_hour),
                     .units = units,
                     .units_of_guests = guests_.of_pool(pool.name)});
  }
  return lines;
}

std::vector<PolicyLine> SitePolicy::sending_lines(const Policy& policy, const TestPolicy& call,
                                                  const CapacityView& capacity) const {
  const auto& request = *call.request;
  const bool opts_in = (call.draft ? *call.draft : rules()).opts_into_centres();
  std::vector<PolicyLine> lines;
  for (const auto& [name, site] : capacity.sites()) {
    const auto ruling = policy.on_send({.request = request, .site = name, .region = site.record.region});
    if (ruling.allowed && has_centre_label(site.record.labels)) {
      std::ranges::move(lines_behind(policy, request, site.record, opts_in), std::back_inserter(lines));
    } else {
      lines.push_back({.place = name.value, .accepted = ruling.allowed, .rule = ruling.rule, .why = ruling.why});
    }
  }
  return lines;
}

}  // namespace hansa

#include "protocol/controller/hosting/bid_responder.hpp"

#include <algorithm>

#include "hansa/types/datasets.hpp"
#include "hansa/types/utf8.hpp"
#include "hansa/types/variants.hpp"
#include "protocol/billing/billing.hpp"
#include "protocol/billing/books/pricing.hpp"
#include "protocol/controller/hosting/mount_check.hpp"
#include "protocol/controller/hosting/provision_check.hpp"
#include "protocol/market/admission.hpp"
#include "protocol/market/home_system.hpp"
#include "protocol/market/usual_memory.hpp"
#include "protocol/wire/decline_text.hpp"
#include "protocol/wire/limits.hpp"

namespace hansa {
namespace {

// Adds the copying of volumes to each node. A bid has one size and one speed, so size ÷ speed gives the total time.
VolumeEstimate with_copies(VolumeEstimate fetch, const std::vector<Volume>& volumes, std::uint32_t nodes,
                           std::uint64_t copy_speed) {
  std::uint64_t copied = 0;
  for (const auto& volume : volumes) copied += volume.kind == VolumeKind::image ? 0 : volume.bytes * nodes;
  if (copy_speed == 0 || copied == 0) return fetch;
  if (fetch.missing_bytes == 0) return {copied, copy_speed};
  const auto bytes = std::max(fetch.missing_bytes, copied);
  if (fetch.bytes_per_second == 0) return {bytes, 0};
  const auto seconds =
      double(fetch.missing_bytes) / double(fetch.bytes_per_second) + double(copied) / double(copy_speed);
  return {bytes, static_cast<std::uint64_t>(double(bytes) / seconds)};
}

}  // namespace

void BidResponder::step(Now now, const SiteName& from, const CallForBids& call, const SiteCondition& condition,
                        Effects& out) {
  auto m = call;
  m.request = as_guest_of(in_home_system(call.request), options_.labels);
  const auto decline = [&](DeclineReason reason, StatedReason text) {
    out.send.push_back({from, Decline{.call = m.call, .reason = reason, .text = std::move(text)}});
  };
  if (const auto wait = quota_.refuse(now.instant, from, m.request->route->owner)) {
    out.send.push_back({from, Decline{.call = m.call, .reason = DeclineReason::slow_down, .retry_after = *wait}});
    return;
  }
  auto closed = condition.closed_to(now.wall, m.request->resources.time_limit);
  if (!closed) closed = why_no_bid(from, m);
  if (closed == DeclineReason::never_fits) {
    if (const auto why = against_limits(planner_.pools(), m.request->resources)) return decline(*closed, *why);
  }
  if (closed) return decline(*closed, code_of(*closed));
  if (const auto port = condition.closed_ports.find(from);
      port != condition.closed_ports.end() && m.request->has_inputs(false))
    return decline(DeclineReason::never_fits, problem_of(from, port->second));
  for (const auto& name : m.request->wishes.programs) {
    if (!options_.programs.empty() && !options_.programs.contains(name))
      return decline(DeclineReason::labels,
                     Reason(ReasonCode::host_lacks_program, {{"program", cut_to_bytes(name, 255)}}));
  }
  if (m.request->route->exists() && !policy_.takes_guests_of_centres())
    return decline(DeclineReason::policy, policy_text("bans", ReasonCode::centres_not_opted_into));
  if (const auto why = why_not_mounted(*m.request, abilities_)) return decline(DeclineReason::policy, *why);
  if (const auto why = billing_.against_renter(now, from, *m.request)) return decline(DeclineReason::never_fits, *why);
  const auto terms = policy_.terms_for(now, from, *m.request);
  policy_.note_terms(from, *m.request, terms, out);
  if (!terms.accepted) return decline(DeclineReason::policy, policy_text(terms.rule, terms.why));
  if (const auto why = why_not_provided(m.request->wishes, options_.provider))
    return decline(DeclineReason::labels, *why);
  const PoolOffers offers{options_.billing, policy_, planner_.pools(), now, from, *m.request, m.hourly_prices};
  std::vector<Bid> bids;
  if (m.each_pool) {
    for (const auto& pool : offers.fitting(terms.pools)) {
      if (bids.size() + 3 <= limits::offers_per_site_max) add_bids(offers, m, {pool}, bids);
    }
  } else {
    add_bids(offers, m, terms.pools, bids);
  }
  if (bids.empty()) {
    const auto obstacle = condition.closed_pools.obstacle_to(m.request->resources, planner_.pools(), terms.pools);
    return decline(DeclineReason::never_fits, obstacle ? said(obstacle->why) : Reason(ReasonCode::never_fits));
  }
  std::vector<Bid> kept;
  std::optional<StatedReason> against;
  for (auto& bid : bids) {
    auto why = complete(from, call, bid);
    if (why) {
      against = std::move(why);
    } else {
      kept.push_back(std::move(bid));
    }
  }
  if (kept.empty() && against) {
    if (m.hold) billing_.credit.note_declined(now, from, bids.back().terms->most());
    return decline(DeclineReason::policy, *against);
  }
  billing_.bid_counts.offered(now, from, kept);
  for (auto& bid : kept) {
    bid.bandwidth_max = policy_.bandwidth_to(from, now.wall);
    bid.siblings = static_cast<std::uint32_t>(kept.size() - 1);
    out.send.push_back({from, std::move(bid)});
  }
}

// Fills in the rest of the bid. If its volumes or the origin's credit forbid it, withdraws it and returns the reason.
std::optional<StatedReason> BidResponder::complete(const SiteName& from, const CallForBids& m, Bid& bid) {
  const auto& pool = *billing::pool_named(planner_.pools(), bid.pool);
  const auto variant = as_run_in(as_guest_of(in_home_system(m.request), options_.labels), pool);
  for (const auto& id : bid.bids) bidder_.choose_variant(id, m.request, variant);
  const bool has_volumes = options_.volumes != nullptr && !variant->volumes.empty();
  const auto owner = name_of_owner(from, m.request->route->owner);
  const auto lacking = has_volumes ? options_.volumes->estimate(owner, variant->volumes) : VolumeEstimate{};
  if (!lacking) {
    for (const auto& id : bid.bids) bidder_.use_up(id, from);
    return policy_text("volumes", reason_of(lacking.error()));
  }
  const auto shape = shape_in(pool, variant->resources);
  const auto moved = with_copies(*lacking, variant->volumes, shape ? shape->nodes : 1, options_.copy_bytes_per_second);
  bid.missing_bytes = moved.missing_bytes;
  bid.copied_bytes = moved.missing_bytes - lacking->missing_bytes;
  bid.bytes_per_second = moved.bytes_per_second;
  if (const auto why = keep_within_credit(from, bid)) return policy_text("credit", *why);
  bid.call = m.call;
  bid.valid_for = options_.bid_valid;
  bid.store = store_;
  return std::nullopt;
}

std::optional<DeclineReason> BidResponder::why_no_bid(const SiteName& from, const CallForBids& m) const {
  const auto& request = *m.request;
  if (!labels_meet(options_.labels, request.resources.labels)) return DeclineReason::labels;
  if (!labels_meet(options_.labels, request.wishes.host_labels)) return DeclineReason::labels;
  if (!missing_dataset(options_.datasets, request.wishes).empty()) return DeclineReason::dataset;
  const auto& pools = planner_.pools();
  if (std::none_of(pools.begin(), pools.end(), [&](const Pool& p) { return shape_in(p, request.resources); })) {
    return DeclineReason::never_fits;
  }
  if (request.on_partition == OnPartition::rerun && !can_hold_lease(request)) return DeclineReason::no_lease;
  if (bidder_.live_count() >= options_.bids_max || bidder_.is_at_limit(from, request, options_.bids_per_caller_max)) {
    return DeclineReason::overloaded;
  }
  return std::nullopt;
}

// Withdraws the tasks that the caller's credit does not cover, and fixes the terms of the others.
std::optional<Reason> BidResponder::keep_within_credit(const SiteName& from, Bid& bid) {
  Amount sum;
  for (const auto& id : std::exchange(bid.bids, {})) {
    if (billing_.credit.refuse(from, sum += bid.terms->most())) {
      bidder_.use_up(id, from);
    } else {
      bidder_.set_terms(id, bid.terms);
      bid.bids.push_back(id);
    }
  }
  return billing_.credit.refuse(from, bid.terms->most());
}

// Whether the backend can enforce a lease on this job's nodes. A request in PFLOPS may exceed lease_nodes_max.
bool BidResponder::can_hold_lease(const JobRequest& request) const {
  if (!abilities_.holds_leases || abilities_.lease_nodes_max == ~0u) return abilities_.holds_leases;
  const auto& pools = planner_.pools();
  return request.resources.pflops == 0 && std::all_of(pools.begin(), pools.end(), [&](const Pool& pool) {
           const auto shape = shape_in(pool, request.resources);
           return !shape || shape->nodes <= abilities_.lease_nodes_max;
         });
}

// A free run's bid also carries terms if it uses energy: only a run with terms gets a charge, which records the energy.
static Bid bid_of(const PoolOffer& offer, const JobRequest& request, std::vector<BidId> ids) {
  const bool has_terms = offer.terms.involves_money() || offer.terms.loan.exists() || offer.energy_per_hour.kwh > 0 ||
                         request.wishes.tells_pools_apart() || !offer.terms.rental.empty();
  return {.bids = std::move(ids),
          .earliest_start = offer.starts_in,
          .pool = offer.pool->name,
          .model = offer.pool->model,
          .tflops = offer.tflops,
          .price_per_hour = offer.price_per_hour,
          .terms = has_terms ? Shared(offer.terms) : Shared<Terms>(),
          .energy_per_hour = offer.energy_per_hour};
}

// Adds up to three bids: for the tasks that start now, for those that would wait in the queue, and for a better hour.
void BidResponder::add_bids(const PoolOffers& offers, const CallForBids& m, const PoolNames& only,
                            std::vector<Bid>& bids) {
  std::vector<BidId> held;
  auto first = m.hold ? hold(offers, m, only, held) : std::nullopt;
  const auto wanted = m.each_task ? std::clamp(m.count, 1u, limits::bids_per_call_max) : 1u;
  const auto left = wanted - std::min<std::size_t>(wanted, held.size());
  const auto add = [&](const Estimate& estimate, std::vector<BidId> ids) {
    bids.push_back(bid_of(offers.at(estimate), *m.request, std::move(ids)));
    bids.back().gap_units = estimate.gap_units;
  };
  if (first) add(*first, std::move(held));
  const auto owner = policy_.shares().hear(offers.now.instant, offers.origin, *m.request, *m.share);
  const auto later =
      left > 0 ? offers.or_by_reclaiming(planner_.estimate(*m.request, offers.now.instant, only, m.load_percent, owner),
                                         planner_, only)
               : std::nullopt;
  if (later && (!first || takes_more(offers, later->pool))) add(*later, queue(offers, m, *later, m.hold ? left : 0));
  if (!first) first = later;
  if (const auto best = first ? offers.at_best_hour(*first, m.defer_max) : std::nullopt) {
    bids.push_back(bid_of(*best, *m.request, {}));
    bids.back().deferred = true;
  }
}

// Whether the policy allows one more bid in this pool, given that open bids count towards its limits for guests.
bool BidResponder::takes_more(const PoolOffers& offers, const std::string& pool) const {
  if (!policy_.in_force()) return true;
  const auto left = policy_.terms_for(offers.now, offers.origin, offers.request).pools;
  return std::ranges::find(left, pool) != left.end();
}

// Reserves units for as many tasks as can start now in one pool, each under a bid id of its own.
std::optional<Estimate> BidResponder::hold(const PoolOffers& offers, const CallForBids& m, const PoolNames& only,
                                           std::vector<BidId>& ids) {
  const auto count = std::clamp(m.count, 1u, limits::bids_per_call_max);
  const auto now = offers.now.instant;
  std::optional<Estimate> first;
  while (ids.size() < count && (!first || takes_more(offers, first->pool))) {
    const auto id = bidder_.mint(ids_, offers.origin, m.request, now + options_.bid_valid);
    const auto held = planner_.hold(id, m.request, now, now + options_.bid_hold, only);
    if (!held || (first && held->pool != first->pool)) {
      if (held) planner_.release(id);
      bidder_.use_up(id, offers.origin);
      break;
    }
    if (!first) first = held;
    ids.push_back(id);
    if (m.request->wishes.rental.empty())
      policy_.offered(id, offers.origin, *held, policy_.lending_for(*m.request, held->pool).has_value());
  }
  if (first) {
    holds_until_ = now + options_.bid_hold;
  } else {
    turned_away_until_ = holds_until_;
  }
  return first;
}

// Makes bid ids for tasks that would wait in the queue. No units are reserved for them.
std::vector<BidId> BidResponder::queue(const PoolOffers& offers, const CallForBids& m, const Estimate& estimate,
                                       std::size_t count) {
  std::vector<BidId> ids;
  while (ids.size() < count && (ids.empty() || takes_more(offers, estimate.pool))) {
    ids.push_back(bidder_.mint(ids_, offers.origin, m.request, offers.now.instant + options_.bid_valid));
    if (m.request->wishes.rental.empty())
      policy_.offered(ids.back(), offers.origin, estimate, policy_.lending_for(*m.request, estimate.pool).has_value());
  }
  return ids;
}

}  // namespace hansa

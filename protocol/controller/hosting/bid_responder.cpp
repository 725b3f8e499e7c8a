#include "protocol/controller/hosting/bid_responder.hpp"

#include <algorithm>

#include "hansa/types/datasets.hpp"
#include "hansa/types/variants.hpp"
#include "protocol/billing/billing.hpp"
#include "protocol/billing/pricing.hpp"
#include "protocol/controller/hosting/mount_check.hpp"
#include "protocol/wire/decline_text.hpp"
#include "protocol/wire/limits.hpp"

namespace hansa {

void BidResponder::step(Now now, const SiteName& from, const CallForBids& m, std::optional<DeclineReason> closed,
                        Effects& out) {
  const auto decline = [&](DeclineReason reason, StatedReason text) {
    out.send.push_back({from, Decline{.call = m.call, .reason = reason, .text = std::move(text)}});
  };
  if (const auto wait = quota_.refuse(now.instant, from)) {
    out.send.push_back({from, Decline{.call = m.call, .reason = DeclineReason::slow_down, .retry_after = *wait}});
    return;
  }
  if (!closed) closed = why_no_bid(from, m);
  if (closed) return decline(*closed, code_of(*closed));
  if (const auto why = why_not_mounted(*m.request, abilities_)) return decline(DeclineReason::policy, *why);
  const auto terms = policy_.terms_for(now, from, *m.request);
  policy_.note_terms(from, *m.request, terms, out);
  if (!terms.accepted) return decline(DeclineReason::policy, policy_text(terms.rule, terms.why));
  auto bid = m.hold ? held_bid(now, from, m, terms) : std::nullopt;
  if (!bid) bid = later_bid(now, from, m, terms);
  if (!bid) return decline(DeclineReason::never_fits, ReasonCode::never_fits);
  const auto variant = as_run_in(m.request, *std::ranges::find(planner_.pools(), bid->pool, &Pool::name));
  for (const auto& id : bid->bids) bidder_.choose_variant(id, variant);
  const bool has_volumes = options_.volumes != nullptr && !variant->volumes.empty();
  const auto lacking = has_volumes ? options_.volumes->estimate(from, variant->volumes) : VolumeEstimate{};
  if (!lacking) {
    for (const auto& id : bid->bids) bidder_.use_up(id, from);
    return decline(DeclineReason::policy, policy_text("volumes", reason_of(lacking.error())));
  }
  bid->missing_bytes = lacking->missing_bytes;
  bid->bytes_per_second = lacking->bytes_per_second;
  if (const auto why = keep_within_credit(from, *bid))
    return decline(DeclineReason::policy, policy_text("credit", *why));
  bid->call = m.call;
  bid->valid_for = options_.bid_valid;
  bid->store = store_;
  out.send.push_back({from, std::move(*bid)});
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
  if (bidder_.live_count() >= options_.bids_max || bidder_.live_count_of(from) >= options_.bids_per_caller_max) {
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

// Compute as such, and a job that is spread, may come to any number of nodes.
bool BidResponder::can_hold_lease(const JobRequest& request) const {
  if (!abilities_.holds_leases || abilities_.lease_nodes_max == ~0u) return abilities_.holds_leases;
  const auto& pools = planner_.pools();
  return request.resources.pflops == 0 && std::all_of(pools.begin(), pools.end(), [&](const Pool& pool) {
           const auto shape = shape_in(pool, request.resources);
           return !shape || shape->nodes <= abilities_.lease_nodes_max;
         });
}

// As many tasks as can start now, each held under a bid of its own.
std::optional<Bid> BidResponder::held_bid(Now now, const SiteName& from, const CallForBids& m, GuestTerms terms) {
  const auto count = std::clamp(m.count, 1u, limits::bids_per_call_max);
  std::vector<BidId> bids;
  std::optional<Estimate> first;
  while (bids.size() < count && terms.accepted) {
    const auto id = bidder_.mint(ids_, from, m.request, now.instant + options_.bid_valid);
    const auto held = planner_.hold(id, m.request, now.instant, now.instant + options_.bid_hold, terms.pools);
    if (!held || (first && held->pool != first->pool)) {
      if (held) planner_.release(id);
      bidder_.use_up(id, from);
      break;
    }
    if (!first) first = held;
    bids.push_back(id);
    if (!policy_.in_force()) continue;
    policy_.offered(id, from, *held);
    terms = policy_.terms_for(now, from, *m.request);  // of what is left
  }
  if (!first) return std::nullopt;
  auto bid = offer(now, from, *m.request, *first);
  bid.bids = std::move(bids);
  return bid;
}

std::optional<Bid> BidResponder::later_bid(Now now, const SiteName& from, const CallForBids& m,
                                           const GuestTerms& terms) {
  const auto estimate = planner_.estimate(*m.request, now.instant, terms.pools, m.load_percent);
  if (!estimate) return std::nullopt;
  auto bid = offer(now, from, *m.request, *estimate);
  if (!m.hold) return bid;
  bid.bids = {bidder_.mint(ids_, from, m.request, now.instant + options_.bid_valid)};
  policy_.offered(bid.bids.front(), from, *estimate);
  return bid;
}

Bid BidResponder::offer(Now now, const SiteName& from, const JobRequest& request, const Estimate& estimate) const {
  const auto& pools = planner_.pools();
  const auto pool = std::find_if(pools.begin(), pools.end(), [&](const Pool& p) { return p.name == estimate.pool; });
  const auto units = static_cast<double>(estimate.shape.units(*pool));
  const auto starts_in = std::max(Duration{0}, estimate.start - now.instant);
  const auto price = policy_.guest_price(now, from, request, *pool, starts_in);
  const auto terms =
      billing::terms_in(*pool, estimate.shape, request.resources, {amount_of(price), options_.billing.currency});
  return Bid{.earliest_start = starts_in,
             .pool = pool->name,
             .model = pool->model,
             .tflops = units * pool->tflops_per_unit,
             .price_per_hour = billing::price_per_hour(*pool, estimate.shape, price),
             .terms = terms.involves_money() ? Shared(terms) : Shared<Terms>()};
}

}  // namespace hansa

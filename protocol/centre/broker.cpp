// Broker: which bids go back to the caller, and what becomes of them.
#include "protocol/centre/broker.hpp"

#include <algorithm>

#include "protocol/billing/books/pricing.hpp"
#include "protocol/billing/credit.hpp"
#include "protocol/billing/selling/sale_rules.hpp"
#include "protocol/centre/summary.hpp"
#include "protocol/wire/decline_text.hpp"

namespace hansa {

Broker::Broker(const StoreId& store, Parts parts, Rng rng)
    : store_(store),
      of_(parts),
      rng_(rng),
      quota_(parts.options.calls),
      passing_over_(parts.options.market),
      last_call_{rng_.next() >> 1} {}

bool Broker::step(Now now, const SiteName& from, const Bid& bid, Effects& out) {
  const auto found = calls_.find(bid.call);
  if (found == calls_.end()) return false;
  auto& call = found->second.call;
  auto* asked = call.place_for(from, bid);
  if (asked == nullptr) {
    if (!bid.bids.empty() && !call.has_bid(from, bid)) out.send.push_back({from, Release{.bids = bid.bids}});
    return true;
  }
  asked->bid = sane(bid);
  asked->received = now.instant;
  const auto speed = bid.bytes_per_second > 0 ? double(bid.bytes_per_second) : of_.options.market.bandwidth_unknown;
  asked->transfer = Duration(static_cast<std::int64_t>(std::min(double(bid.missing_bytes) / speed, 1e8) * 1e6));
  asked->not_paid.reset();
  const auto& currency = of_.options.billing.currency;
  if (const auto& terms = *asked->bid->terms; !currencies_match(terms.price.currency, currency)) {
    asked->not_paid = Reason(ReasonCode::other_currency, {{"theirs", terms.price.currency}, {"ours", currency}});
  } else if (terms != Terms{} && (!terms.exists() || !terms.rental.empty() ||
                                  !billing::are_sound(terms, call.request->resources, asked->bid->price_per_hour))) {
    asked->not_paid = ReasonCode::terms_unsound;
  }
  if (call.is_settled(of_.options.market)) close(now, bid.call, out);
  return true;
}

bool Broker::step(Now now, const SiteName& from, const Decline& decline, Effects& out) {
  const auto found = calls_.find(decline.call);
  if (found == calls_.end()) return false;
  auto* asked = found->second.call.find(from);
  if (asked == nullptr || asked->has_answered()) return true;
  asked->decline = decline;
  if (found->second.call.is_settled(of_.options.market)) close(now, decline.call, out);
  return true;
}

// The pool of the bid; null if the site's record lacks it, or if it lies in a region that the job may not enter.
const Pool* Broker::allowed_pool(const Repeated& repeated, const AskedSite& asked) const {
  const auto* record = of_.neighbours.record_of(asked.site);
  const auto* pool = record != nullptr ? billing::pool_named(record->pools, asked.bid->pool) : nullptr;
  return pool != nullptr && std::ranges::contains(repeated.regions.at(asked.site), region_of(*record, *pool)) ? pool
                                                                                                              : nullptr;
}

// Each bid holds units, so a job that wants the soonest end gets only enough of them. It also gets the cheapest one,
// since the centre does not know its budget.
std::vector<const AskedSite*> Broker::best_bids(Now now, const Repeated& repeated) const {
  constexpr std::size_t bids_max = 32;
  const auto& call = repeated.call;
  std::vector<const AskedSite*> usable;
  std::vector<Option> options;
  for (const auto& asked : call.asked) {
    if (!asked.bid || asked.not_paid || allowed_pool(repeated, asked) == nullptr) continue;
    if (repeated.original.hold && asked.bid->bids.empty() && !asked.bid->deferred) continue;
    usable.push_back(&asked);
    options.push_back(option_of(asked, call, now.instant));
  }
  if (usable.empty()) return usable;
  const bool compares = !repeated.original.hold || call.request->wishes.tells_pools_apart();
  const auto* cheapest = std::ranges::min(usable, {}, [](const auto* each) { return each->bid->price_per_hour; });
  std::vector<const AskedSite*> best;
  std::size_t tasks = 0;
  for (const auto& ranked : rank(of_.score, *call.request, options)) {
    const auto* asked = usable[ranked.option];
    const bool is_cheaper =
        !best.empty() && asked == cheapest && asked->bid->price_per_hour < best.front()->bid->price_per_hour;
    if (!is_cheaper && (best.size() >= bids_max || (!compares && tasks >= call.jobs.size()))) continue;
    best.push_back(asked);
    tasks += asked->bid->bids.size();
  }
  return best;
}

// The host's bid in the centre's name and at the centre's price, still without ids.
Bid Broker::resold(Now now, const Repeated& repeated, const AskedSite& asked) const {
  const auto margin = of_.options.centre->margin;
  const auto waited = now.instant - asked.received;
  auto bid = *asked.bid;
  bid.call = repeated.original.call;
  bid.bids.clear();
  bid.store = store_;
  bid.pool = summed_name(*of_.neighbours.record_of(asked.site), *allowed_pool(repeated, asked));
  bid.earliest_start = std::max(Duration{0}, bid.earliest_start - waited);
  bid.valid_for = std::max(Duration{0}, std::min(bid.valid_for - waited - asked.rtt, of_.options.bid_valid));
  bid.price_per_hour *= 1 + margin;
  for (const auto& peer : {repeated.caller, asked.site})
    bid.bandwidth_max = lower_cap(bid.bandwidth_max, of_.policy.bandwidth_to(peer, now.wall));
  if (!bid.terms->exists()) return bid;
  bid.terms = billing::at_percent(*bid.terms, amount_of(100 * (1 + margin)));
  bid.terms.edit().pool = bid.pool;
  return bid;
}

// Gives `bid` an id for each task that the caller's credit covers. `offered` is the most that the ids so far can cost.
void Broker::offer(Now now, const Repeated& repeated, const AskedSite& asked, Bid& bid, Amount& offered) {
  for (const auto& host_bid : asked.bid->bids) {
    if (bid.bids.size() == repeated.call.jobs.size() || of_.credit.refuse(repeated.caller, offered + bid.terms->most()))
      return;
    offered += bid.terms->most();
    const auto id = bidder_.mint(of_.ids, repeated.caller, repeated.original.request, now.instant + bid.valid_for);
    offers_[id] = {.host = asked.site,
                   .host_store = asked.bid->store,
                   .bid = host_bid,
                   .host_pool = asked.bid->pool,
                   .pool = bid.pool,
                   .units = asked.units_each,
                   .bought = asked.bid->terms,
                   .sold = bid.terms,
                   .gets_system = repeated.sites_with_system.contains(asked.site)};
    bid.bids.push_back(id);
  }
}

void Broker::close(Now now, CallId id, Effects& out) {
  closings_.clear(id);
  const auto node = calls_.extract(id);
  const auto& repeated = node.mapped();
  std::vector<Bid> bids;
  std::map<const AskedSite*, std::size_t> used;
  std::optional<Reason> no_credit;
  Amount offered;
  for (const auto* asked : best_bids(now, repeated)) {
    auto bid = resold(now, repeated, *asked);
    offer(now, repeated, *asked, bid, offered);
    used[asked] = bid.bids.size();
    // The caller can't tell two bids of one pool apart unless they have ids.
    const auto is_alike = [&](const Bid& each) { return each.pool == bid.pool && each.deferred == bid.deferred; };
    if (auto why = bid.bids.empty() ? of_.credit.refuse(repeated.caller, bid.terms->most()) : std::nullopt) {
      no_credit = std::move(why);
      if (repeated.original.hold) of_.credit.note_declined(now, repeated.caller, bid.terms->most());
    } else if (!bid.bids.empty() || (asked->bid->bids.empty() && std::ranges::none_of(bids, is_alike))) {
      bids.push_back(std::move(bid));
    }
  }
  for (const auto& asked : repeated.call.asked) {
    if (!asked.bid || used[&asked] == asked.bid->bids.size()) continue;
    const auto& ids = asked.bid->bids;
    out.send.push_back(
        {asked.site, Release{.bids = {ids.begin() + static_cast<std::ptrdiff_t>(used[&asked]), ids.end()}}});
  }
  for (auto& bid : bids) {
    bid.siblings = static_cast<std::uint32_t>(bids.size() - 1);
    out.send.push_back({repeated.caller, std::move(bid)});
  }
  if (!bids.empty()) return;
  const Decline for_credit{.call = repeated.original.call,
                           .reason = DeclineReason::policy,
                           .text = policy_text("credit", no_credit.value_or(Reason()))};
  out.send.push_back({repeated.caller, no_credit ? for_credit : decline_of(repeated)});
}

// Passes on the answer of the most promising site that gave one.
Decline Broker::decline_of(const Repeated& repeated) const {
  Decline decline{
      .call = repeated.original.call, .reason = DeclineReason::too_busy, .text = ReasonCode::centre_has_no_host};
  const auto& sites = repeated.call.asked;
  const auto asked = std::ranges::find_if(sites, [](const AskedSite& each) { return each.decline || each.not_paid; });
  if (asked == sites.end()) return decline;
  auto why = asked->decline ? reason_of(*asked->decline) : *asked->not_paid;
  decline.reason = asked->decline ? asked->decline->reason : DeclineReason::policy;
  if (asked->decline) decline.retry_after = asked->decline->retry_after;
  if (asked->decline && asked->decline->text.coded->code == ReasonCode::centre_has_no_host)
    why = asked->decline->text.coded->within("why");
  if (why.within("why").code == ReasonCode::credit_limit)
    why = ReasonCode::centre_credit;  // it names the centre's debt
  if (!why.empty())
    decline.text =
        Reason(ReasonCode::centre_has_no_host, {{"why", of_.neighbours.names_beside(asked->site).reason(why)}});
  return decline;
}

// --- Bids that are out ----------------------------------------------------------------------------------------------

std::optional<Broker::Offer> Broker::take(const SiteName& from, const AwardTask& task, Effects& out) {
  auto offer = offers_.at(task.bid);
  const auto& agreed = *task.agreement;
  const bool has_its_terms = !offer.sold->exists() || (agreed.terms == *offer.sold && !agreed.signature.is_zero());
  const bool is_sound =
      has_its_terms && bidder_.is_for(task.bid, *task.request) && !of_.credit.refuse(from, offer.sold->most());
  if (is_sound) offers_.erase(task.bid);
  release(from, task.bid, out);
  if (!is_sound) return std::nullopt;
  of_.neighbours.capacity(of_.neighbours.side_of(offer.host)).take(offer.host, offer.host_pool, offer.units);
  return offer;
}

void Broker::release(const SiteName& caller, const BidId& bid, Effects& out) {
  if (bidder_.use_up(bid, caller)) release_dead(out);
}

void Broker::release_all(Effects& out) {
  bidder_.expire(end_of_time);
  release_dead(out);
}

// Adds to the last Release if that is for the same host, since callers release hundreds of bids at once.
void Broker::release_dead(Effects& out) {
  for (const auto& id : bidder_.take_dead()) {
    const auto offer = offers_.extract(id);
    if (!offer) continue;
    const auto& host = offer.mapped().host;
    if (out.send.empty() || out.send.back().to != host || !std::holds_alternative<Release>(out.send.back().message))
      out.send.push_back({host, Release{}});
    std::get<Release>(out.send.back().message).bids.push_back(offer.mapped().bid);
  }
}

// Origins pass over the centre for one job. The centre counts a host's failures over all jobs.
void Broker::host_failed(Instant now, const SiteName& host) {
  passing_over_.failed(now, JobId{}, host);
  passing_over_.forget(JobId{});
}

void Broker::tick(Now now, Effects& out) {
  for (const auto& id : closings_.take_due(now.instant)) close(now, id, out);
  bidder_.expire(now.instant);
  release_dead(out);
}

}  // namespace hansa

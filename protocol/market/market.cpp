// Market: what comes in.
#include "protocol/market/market.hpp"

#include <algorithm>

#include "protocol/market/packing.hpp"
#include "protocol/wire/decline_text.hpp"

namespace hansa {

// Calls are numbered from anywhere: a bid for a daemon that was restarted since must not meet another call's number.
Market::Market(SiteName self, MarketOptions options, const Score& score, CapacityView& capacity, MarketView& view,
               Rng rng)
    : self_(std::move(self)),
      options_(options),
      score_(score),
      capacity_(capacity),
      view_(view),
      rng_(rng),
      passing_over_(options),
      last_call_{rng_.next() >> 1} {}

void Market::place(Now now, const PlaceOrder& order) {
  drop_plan(order.job);
  auto& group = book_.put(order);
  if (order.waits_at_home)
    book_.set_compare_at(group, now.instant + (order.just_compared ? options_.compare_again : Duration{0}));
  if (!group.can_stay && !group.owner) book_.set_unqueued(group, view_.owner_of(*group.request));
  if (!look_again_at_) look_again_at_ = now.instant + options_.look_again;
}

void Market::look_for_room(Instant now, const JobId& job) {
  const auto* entry = book_.find(job);
  if (entry == nullptr) return;
  auto& group = *book_.group(entry->group);
  if (group.call || group.retry_at) return;  // it is asked for anyway
  const auto has_room = [&](const auto* site) { return shows_room(now, group, *site); };
  if (std::ranges::any_of(sites_with_room(), has_room)) retry_by(now, group);
}

void Market::end_pause(const JobId& job) {
  const auto* entry = book_.find(job);
  if (entry == nullptr) return;
  auto& group = *book_.group(entry->group);
  group.asked_at = Instant::min();
  group.pause = {};
}

void Market::forget(const JobId& job) {
  book_.erase(job);
  passing_over_.forget(job);
  awards_.erase(job);
  drop_plan(job);
}

void Market::give_back(Instant now, const Verdict& award, Effects& out) {
  out.send.push_back({award.site, Release{.bids = {award.bid}}});
  capacity_.give_back(award.site, award.promise.pool, award.units);
  if (const auto count = awards_.find(award.job); count != awards_.end() && count->second > 0) --count->second;
  picture_improved(now);
}

void Market::picture_improved(Instant now) {
  ++news_;
  if (book_.group_count() == 0 || !is_scan_of_use(now)) return;
  if (groups_to_visit_ == 0) scan_next_ = std::max(scan_next_, now);
  groups_to_visit_ = book_.group_count();
}

void Market::hear_of_room(Instant now, const SiteName& site, const std::string& pool, const JobRequest& request) {
  capacity_.learn_of_room(now, site, pool, request.resources);
  picture_improved(now);
}

// The bidder measured the direction in which volumes travel; this site only that of results.
static Duration time_for_volumes(const Bid& bid, const LinkFacts& link, const MarketOptions& options) {
  const auto measured = bid.bytes_per_second > 0 ? static_cast<double>(bid.bytes_per_second) : link.bytes_per_second;
  const auto moving = static_cast<double>(bid.missing_bytes) / (measured > 0 ? measured : options.bandwidth_unknown);
  return Duration{static_cast<std::int64_t>(std::min(moving, 1e8) * 1e6)};
}

// By the site's record, which may be older than its bid.
static void measure_in_pool(const CapacityView::Site* site, const JobRequest& request, AskedSite& asked) {
  if (site == nullptr) return;
  const auto pool = std::ranges::find(site->record.pools, asked.bid->pool, &Pool::name);
  const auto shape = pool == site->record.pools.end() ? std::nullopt : shape_in(*pool, request.resources);
  if (!shape) return;
  if (pool->behind->exists()) asked.region = pool->behind->region;
  asked.units_each = shape->units(*pool);
  asked.share = share_of_pool(*pool, *shape);
  asked.looseness = looseness_in(*pool, *shape, asked.bid->gap_units);
}

void Market::step(Now now, const SiteName& from, const Bid& bid, Effects& out) {
  const auto found = calls_.find(bid.call);
  auto* asked = found == calls_.end() ? nullptr : found->second.place_for(from, bid);
  if (asked == nullptr) {  // late, repeated or never asked for
    const bool repeated = found != calls_.end() && found->second.has_bid(from, bid);
    if (!bid.bids.empty() && !repeated) out.send.push_back({from, Release{.bids = bid.bids}});
    return;
  }
  const auto& request = *found->second.request;
  if (asked->bid) asked->transfer = transfer_time(request, view_.link(from));  // without the volumes of its first bid
  asked->bid = sane(bid);
  measure_in_pool(capacity_.find(from), request, *asked);
  asked->received = now.instant;
  asked->selling_price.reset();
  if (view_.resells(request))
    asked->selling_price = view_.selling_price(
        request, {.site = from, .pool = bid.pool, .price_per_hour = asked->bid->price_per_hour, .terms = bid.terms});
  asked->not_paid = view_.why_not_paid(now, found->second, from, *asked->bid);
  if (bid.missing_bytes > 0) asked->transfer += time_for_volumes(bid, view_.link(from), options_);
  asked->transfer = std::max(asked->transfer, time_under_caps(now, from, request, &bid));
  if (found->second.is_settled(options_)) close(now, bid.call, out);
}

void Market::step(Now now, const SiteName& from, const Decline& decline, Effects& out) {
  const auto found = calls_.find(decline.call);
  auto* asked = found == calls_.end() ? nullptr : found->second.find(from);
  if (asked == nullptr || asked->has_answered()) return;
  asked->decline = decline;
  // The host's sentence names its price.
  if (view_.resells(*found->second.request) && reason_of(decline).within("why").code == ReasonCode::credit_limit)
    asked->decline->text = policy_text("credit", ReasonCode::platform_credit);
  const auto wait = std::clamp(decline.retry_after, Duration{0}, options_.wait_when_told_max);
  if (wait > Duration{0}) passing_over_.asked_to_wait(now.instant + wait, from);
  if (found->second.is_settled(options_)) close(now, decline.call, out);
}

void Market::tick(Now now, Effects& out) {
  while (!calls_by_end_.empty() && calls_by_end_.begin()->first <= now.instant) {
    close(now, calls_by_end_.begin()->second, out);
  }
  if (look_again_at_ && now.instant >= *look_again_at_) {
    groups_to_visit_ = book_.group_count();
    look_again_at_.reset();
    if (groups_to_visit_ > 0) look_again_at_ = now.instant + options_.look_again;
  }
  ask_for_fresh(now, out);
  scan_waiting(now, out);
}

std::optional<Instant> Market::deadline() const {
  std::optional<Instant> first = look_again_at_;
  const auto sooner = [&](Instant at) { first = first ? std::min(*first, at) : at; };
  if (!calls_by_end_.empty()) sooner(calls_by_end_.begin()->first);
  const bool room = calls_.size() < options_.calls_open_max;
  if (room && !book_.unasked().empty()) sooner(Instant::min());
  if (room && groups_to_visit_ > 0) sooner(scan_next_);
  if (room && !retries_.empty()) sooner(std::max(scan_next_, retries_.begin()->first));
  return first;
}

SharedExplanation Market::explanation(const JobId& job) {
  const auto* entry = book_.find(job);
  return entry == nullptr ? nullptr : book_.group(entry->group)->explanation;
}

}  // namespace hansa

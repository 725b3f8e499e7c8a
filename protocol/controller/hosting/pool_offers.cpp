#include "protocol/controller/hosting/pool_offers.hpp"

#include <algorithm>
#include <cmath>
#include <set>

#include "protocol/billing/books/carbon.hpp"
#include "protocol/billing/books/hourly_prices.hpp"
#include "protocol/billing/books/pricing.hpp"
#include "protocol/billing/rentals/rented_runs.hpp"

namespace hansa {
namespace {

// Limits on the search for a cheaper start: a peer chooses how far ahead, and each try evaluates all price rules.
constexpr Duration deferral_max = std::chrono::days(14);
constexpr std::size_t hours_tried_max = 512;
// An offer lists hourly prices this far beyond the run's latest expected end, in case the run starts late.
constexpr Duration listed_beyond_end = std::chrono::days(3);
constexpr Duration listed_max = std::chrono::days(64);

WallTime wall_after(WallTime time, Duration span) {
  return {time.unix_ms + span / std::chrono::milliseconds(1)};
}

std::pair<double, Amount> figures_by_wish(const PoolOffer& offer, const JobRequest& request) {
  return {request.wishes.greenest ? std::round(offer.energy_per_hour.co2_kg * 1e6) : 0, offer.terms.price.amount};
}

}  // namespace

PoolNames PoolOffers::fitting(const PoolNames& only) const {
  PoolNames names;
  for (const auto& pool : pools) {
    const bool may_use = only.empty() || std::ranges::find(only, pool.name) != only.end();
    if (may_use && shape_in(pool, request.resources)) names.push_back(pool.name);
  }
  return names;
}

std::optional<Estimate> PoolOffers::or_by_reclaiming(std::optional<Estimate> waiting, Planner& planner,
                                                     const PoolNames& only) const {
  if (!policy.lending().has_begun || !waiting || waiting->start <= now.instant || !request.wishes.rental.empty())
    return waiting;
  for (const auto& pool : fitting(only)) {
    const auto tenure = policy.tenure_of(origin, request, policy.lending_for(request, pool).has_value());
    const auto start = planner.loans().start_by_reclaiming(request, tenure, pool, waiting->start, now.instant);
    const auto shape = shape_in(*billing::pool_named(pools, pool), request.resources);
    if (start && shape) waiting = Estimate{*start, pool, *shape, waiting->order};
  }
  return waiting;
}

double PoolOffers::mean_price(const Pool& pool, Duration starts_in, Duration length) const {
  return origin.empty() ? policy.own_price(now, request, pool, starts_in, length)
                        : policy.guest_price(now, origin, request, pool, starts_in, length);
}

// The price list ends at a price change, not at a time relative to now, so that equal jobs get identical terms.
PoolOffer PoolOffers::with_hours(PoolOffer offer, Duration first, Duration last) const {
  if (!by_hour) return offer;
  const auto limit = std::clamp(request.resources.time_limit, Duration{0}, listed_max);
  const auto from = wall_after(now.wall, first);
  const auto changes =
      policy.price_changes(from, wall_after(now.wall, std::min(last + limit + listed_beyond_end, listed_max)));
  if (changes.empty()) return offer;
  std::vector<PriceStep> steps{{{}, amount_of(mean_price(*offer.pool, first, {}))}};
  for (const auto change : changes) {
    const bool is_last = change == changes.back() || steps.size() + 1 == price_steps_max;
    const std::chrono::milliseconds after(change.unix_ms - now.wall.unix_ms);
    const auto price = is_last ? offer.terms.price.amount : amount_of(mean_price(*offer.pool, after, {}));
    if (price != steps.back().price) steps.push_back({change, price});
    if (is_last) break;
  }
  billing::set_hours(offer.terms, std::move(steps), from, wall_after(now.wall, last));
  return offer;
}

// Makes the offer for this estimate. Its prices cover any start up to 1.25 × the expected wait, as the queue may shift.
PoolOffer PoolOffers::at(const Estimate& estimate) const {
  const auto wait = std::clamp(estimate.start - now.instant, Duration{0}, listed_max);
  return with_hours(at_one_price(estimate), {}, wait + wait / 4);
}

PoolOffer PoolOffers::at_one_price(const Estimate& estimate) const {
  const auto& pool = *billing::pool_named(pools, estimate.pool);
  const auto& shape = estimate.shape;
  const auto starts_in = std::max(Duration{0}, estimate.start - now.instant);
  const auto price = mean_price(pool, starts_in, request.resources.time_limit);
  auto terms = billing::terms_in(pool, shape, request.resources, {amount_of(price), site.currency});
  if (const auto lent = policy.lending_for(request, pool.name)) terms.loan = lent->loan;
  terms.rental = request.wishes.rental;
  if (!terms.rental.empty()) terms.loan = loan_in_rental(request);
  return {.pool = &pool,
          .starts_in = starts_in,
          .tflops = static_cast<double>(shape.units(pool)) * pool.tflops_per_unit,
          .price_per_hour = billing::price_per_hour(pool, shape, price),
          .energy_per_hour = billing::energy_per_hour(site, pool, billing::billed_units(pool, shape),
                                                      wall_after(now.wall, starts_in), request.resources.time_limit),
          .terms = std::move(terms)};
}

// The mean price is lowest when the run begins or ends at a price change, or starts as late as allowed, so only those
// starts are tried. The latest start leaves time for a wait in the queue as long as the present one.
std::optional<PoolOffer> PoolOffers::at_best_hour(const Estimate& estimate, Duration defer_max) const {
  const auto limit = request.resources.time_limit;
  const auto wait = std::max(Duration{0}, estimate.start - now.instant);
  if (defer_max <= Duration{0} || limit <= Duration{0} || limit > deferral_max) return std::nullopt;
  const auto latest = std::min(defer_max - wait, deferral_max);
  if (latest <= wait) return std::nullopt;
  std::set<Duration> starts{latest};
  const auto add = [&](const std::vector<WallTime>& changes, Duration before) {
    for (const auto change : changes)
      starts.insert(std::chrono::milliseconds(change.unix_ms - now.wall.unix_ms) - before);
  };
  for (const auto before : {Duration{0}, limit}) {
    const auto from = wall_after(now.wall, wait + before);
    add(policy.price_changes(from, wall_after(now.wall, latest + before)), before);
    if (request.wishes.greenest) add(billing::carbon_changes(site, from), before);
  }
  std::optional<PoolOffer> best;
  const auto queued = at_one_price(estimate);
  auto lowest = figures_by_wish(queued, request);
  // If the job is cheap only thanks to its expected wait, defer it explicitly: the jobs ahead may end early.
  if (by_hour && amount_of(mean_price(*queued.pool, {}, limit)) > lowest.second) best = queued;
  auto later = estimate;
  std::size_t tried = 0;
  for (auto start = starts.begin(); start != starts.end() && *start <= latest && tried++ < hours_tried_max; ++start) {
    later.start = now.instant + *start;
    auto offer = at_one_price(later);
    if (figures_by_wish(offer, request) >= lowest) continue;
    lowest = figures_by_wish(offer, request);
    best = std::move(offer);
  }
  return best ? std::optional(with_hours(*best, best->starts_in, best->starts_in)) : best;
}

}  // namespace hansa

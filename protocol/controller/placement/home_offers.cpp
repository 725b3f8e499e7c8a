#include "protocol/controller/placement/home_offers.hpp"

#include <algorithm>

#include "hansa/types/datasets.hpp"
#include "protocol/billing/books/pricing.hpp"
#include "protocol/market/packing.hpp"

namespace hansa {

PoolOffers HomeOffers::offers_for(Now now, const JobRequest& request) const {
  static const SiteName this_site;
  return {options_.billing, policy_, planner_.pools(), now, this_site, request};
}

HomeOffer HomeOffers::home_offer(const PoolOffers& offers, const PoolOffer& offer, const Estimate& estimate) const {
  const auto& pool = *offer.pool;
  const auto& request = offers.request;
  return {.start = offers.now.instant + offer.starts_in,
          .pool = pool.name,
          .model = pool.model,
          .tflops = offer.tflops,
          .price_per_hour = offer.price_per_hour,
          .preference = preference_of(pool, request.resources) + dataset_steps(options_.datasets, request.wishes),
          .order = estimate.order,
          .terms = offer.terms,
          .energy_per_hour = offer.energy_per_hour,
          .share = share_of_pool(pool, estimate.shape),
          .looseness = estimate.has_large_runs ? looseness_in(pool, estimate.shape, estimate.gap_units) : 0};
}

std::optional<HomeOffer> HomeOffers::offer(Now now, const JobRequest& request) {
  auto all = offers(now, request);
  return take_first(all);
}

std::vector<HomeOffer> HomeOffers::offers(Now now, const JobRequest& request, bool all) {
  if (condition_.draining || !condition_.backend_problem.empty() || condition_.has_failed_trial() ||
      eligibility_.why_not_here(request))
    return {};
  const auto pricing = offers_for(now, request);
  std::vector<HomeOffer> found;
  const auto add = [&](const PoolNames& only) {
    const auto estimate = pricing.or_by_reclaiming(
        planner_.estimate(request, now.instant, only, load_.percent_with(request), policy_.shares().own(request)),
        planner_, only);
    if (!estimate) return;
    found.push_back(home_offer(pricing, pricing.at(*estimate), *estimate));
    if (const auto later = pricing.at_best_hour(*estimate, time_to_spare(now, request)))
      found.emplace_back(home_offer(pricing, *later, *estimate)).deferred = true;
  };
  auto allowed = policy_.pools_at_home(request);
  if (policy_.without_paused(allowed, request)) return {};
  add(allowed);
  const bool chooses = billing::stays_in_pool(request, options_.billing.currency);
  if (found.empty() || (!all && !chooses)) return found;
  for (const auto& pool : pricing.fitting(allowed)) {
    if (pool != found.front().pool) add({pool});
  }
  if (!chooses || found.size() == 1) return found;
  const auto aims = market_.aims_of(now, request);
  std::ranges::stable_sort(found, {}, [&](const HomeOffer& each) {
    return std::pair(each.deferred, market_.total_at_home(now.instant, request, each, aims));
  });
  return found;
}

std::optional<HomeOffer> HomeOffers::offer_of(Now now, const RunRecord& run) {
  const auto& request = *run.request;
  const auto& terms = run.agreement->terms;
  const auto* pool = billing::pool_named(planner_.pools(), terms.pool);
  const auto shape = pool ? shape_in(*pool, request.resources) : std::nullopt;
  if (!shape) return offer(now, request);
  const Estimate estimate{planner_.expected_start(run.key, now.instant).value_or(now.instant), pool->name, *shape};
  const auto pricing = offers_for(now, request);
  auto agreed = pricing.at(estimate);
  agreed.price_per_hour =
      billing::price_per_hour(*pool, *shape, static_cast<double>(terms.price.amount.millionths) / one_million);
  agreed.terms = terms;
  return home_offer(pricing, agreed, estimate);
}

std::optional<HomeOffer> take_first(std::vector<HomeOffer>& offers) {
  if (offers.empty() || offers.front().deferred) return std::nullopt;
  auto first = std::move(offers.front());
  offers.erase(offers.begin());
  return first;
}

void HomeOffers::pass_over(Now now, const JobId& id) {
  const Backoff pause{.first = options_.market.pass_over_first, .last = options_.market.pass_over_last};
  auto& home = pauses_[id];
  home.until = now.instant + pause.after(home.tries++);
  again_.set(id, home.until);
}

bool HomeOffers::is_passed_over(Now now, const JobId& id) const {
  const auto pause = pauses_.find(id);
  return pause != pauses_.end() && now.instant < pause->second.until;
}

void HomeOffers::forget(const JobId& job) {
  pauses_.erase(job);
  again_.clear(job);
}

}  // namespace hansa

#include "protocol/controller/placement/home_offers.hpp"

#include <algorithm>

#include "hansa/types/datasets.hpp"
#include "protocol/billing/pricing.hpp"

namespace hansa {

std::optional<HomeOffer> HomeOffers::offer(Now now, const JobRequest& request) {
  if (condition_.draining || !condition_.backend_problem.empty() || eligibility_.why_not_here(request))
    return std::nullopt;
  const auto estimate = planner_.estimate(request, now.instant, home_pools(planner_.pools(), request.resources),
                                          load_.percent_with(request));
  if (!estimate) return std::nullopt;
  const auto& pools = planner_.pools();
  const auto pool = std::find_if(pools.begin(), pools.end(), [&](const Pool& p) { return p.name == estimate->pool; });
  const auto units = static_cast<double>(estimate->shape.units(*pool));
  const auto price = policy_.own_price(now, request, *pool, std::max(Duration{0}, estimate->start - now.instant));
  return HomeOffer{
      .start = estimate->start,
      .pool = pool->name,
      .model = pool->model,
      .tflops = units * pool->tflops_per_unit,
      .price_per_hour = billing::price_per_hour(*pool, estimate->shape, price),
      .preference = preference_of(*pool, request.resources) + dataset_steps(options_.datasets, request.wishes),
      .order = estimate->order,
      .terms =
          billing::terms_in(*pool, estimate->shape, request.resources, {amount_of(price), options_.billing.currency})};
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

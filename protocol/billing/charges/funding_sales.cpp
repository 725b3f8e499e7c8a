// Funding: an offer at the prices of the job's organisation.
#include "hansa/types/platform_user.hpp"
#include "protocol/billing/charges/funding.hpp"
#include "protocol/billing/selling/sale_rules.hpp"

namespace hansa::billing {

// Whether the platform's prices apply. They don't for a run on rented nodes, which is paid for with the rental's days.
static bool is_resold(const Selling& selling, const JobRequest& request, const HomeOffer& offer) {
  return selling.has_prices_for(request.user) && request.wishes.rental.empty() && offer.terms->rental.empty();
}

Shared<Terms> Funding::sale_of(const JobRequest& request, const HomeOffer& offer) const {
  if (!is_resold(budgets_.selling(), request, offer)) return {};
  return budgets_.selling().terms_for(organisation_id_of(request.user), terms_of(request, offer));
}

std::optional<Reason> Funding::why_not_sold(Now now, const JobRequest& request, const HomeOffer& offer) const {
  if (!is_resold(budgets_.selling(), request, offer)) return std::nullopt;
  const auto offered = terms_of(request, offer);
  if (auto why = budgets_.selling().why_not_sold(organisation_id_of(request.user), offered)) return why;
  const auto loss = budgets_.selling().loss_from(now, offered, *sale_of(request, offer));
  if (loss && *loss <= std::max(now.instant, offer.start)) return ReasonCode::above_selling_price;
  return std::nullopt;
}

bool Funding::is_too_late_to_sell(Now now, const JobRecord& job) {
  const auto* reserved = reservations_.find(run_key(job));
  if (reserved == nullptr) return false;
  const auto loss = budgets_.selling().loss_from(now, reserved->agreement.terms, *reserved->sold_on);
  if (loss && *loss > now.instant) losses_.set(job.id, *loss);
  return loss && *loss <= now.instant;
}

Terms Funding::payers_terms(const JobRequest& request, const HomeOffer& offer) const {
  const auto sold = sale_of(request, offer);
  return sold->exists() ? *sold : terms_of(request, offer);
}

// For a job with a range of nodes, this is the price of the fewest nodes, although the terms' units count the most.
double Funding::payers_price_per_hour(const JobRequest& request, const HomeOffer& offer) const {
  if (!is_resold(budgets_.selling(), request, offer)) return offer.price_per_hour;
  const auto whole = [](std::int64_t millionths) { return static_cast<double>(millionths) / one_million; };
  const auto offered = terms_of(request, offer);
  const auto asked = whole(offered.price.amount.millionths);
  const auto units = request.resources.spread.grows && asked > 0 ? offer.price_per_hour / asked : whole(offered.units);
  return units * whole(sale_of(request, offer)->price.amount.millionths);
}

Resale Funding::most_of(const JobRequest& request, const HomeOffer& offer) const {
  return worst_for_budget(terms_of(request, offer), payers_terms(request, offer));
}

// Makes the job wait because the platform will not resell an offer to it; more money does not end this wait. A job that
// already waits for money for another offer keeps that wait instead.
void Funding::wait_for_price(Now now, const JobRecord& job, const Reason& why) {
  if (const auto known = waits_.find(job.id); known != waits_.end() && known->second.terms.exists()) return;
  wait(now, job, {}, {}, {});
  if (const auto begun = waits_.find(job.id); begun != waits_.end()) {
    begun->second.unsold = why;
    lines_[begun->second.budget].erase({Amount{}, job.id});
  }
}

}  // namespace hansa::billing

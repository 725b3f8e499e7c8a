// The price of a job that waits at another site, against which other offers are compared if the job has no preference.
#pragma once

#include "protocol/billing/billing.hpp"
#include "protocol/billing/rental_views.hpp"
#include "protocol/market/order_book.hpp"

namespace hansa {

// Adds the agreed price to `queue`, as a restart forgets the bid. It drops a rental that ends before the job's start.
inline std::optional<HomeOffer> with_agreed_terms(Now now, const Billing& billing, const JobRecord& job,
                                                  std::optional<HomeOffer> queue) {
  const auto& request = *job.request;
  const auto* reserved = queue ? billing.reservations.find(run_key(job)) : nullptr;
  if (reserved == nullptr || request.wishes.ranks_by_figure() || request.wishes.names_fastest) return queue;
  const auto& terms = reserved->agreement.terms;
  if (queue->pool.empty()) {
    const auto units = static_cast<double>(terms.units) / one_million;
    queue->price_per_hour = units * static_cast<double>(terms.price.amount.millionths) / one_million;
    queue->terms = terms;
  }
  if (const auto* rental = terms.rental.empty() ? nullptr : billing.rentals.named(terms.rental)) {
    const WallTime turn{now.wall.unix_ms + (queue->start - now.instant) / std::chrono::milliseconds(1)};
    if (billing::why_not_on(*rental, nullptr, request, turn)) queue->terms.edit().rental.clear();
  }
  return queue;
}

}  // namespace hansa

// The terms of a renter's run on rented nodes.
#pragma once

#include <algorithm>

#include "hansa/types/job.hpp"

namespace hansa {

// Runs are planned to end this long before a rental begins or ends, because they take a moment to start and to stop.
inline constexpr Duration rental_margin = std::chrono::seconds(5);

// A reclaimable job gets a notice before the rental ends, and at no other time.
inline Loan loan_in_rental(const JobRequest& request) {
  if (!request.reclaimable.holds()) return {};
  return {.by_time = true,
          .notice = std::clamp(request.reclaimable.least_notice, LendTerms{}.loan.notice, loan_time_max)};
}

// A run starts only if at least this much of the rental is left.
inline Duration time_needed_in_rental(const JobRequest& request) {
  const auto loan = loan_in_rental(request);
  return std::min(request.resources.time_limit, loan.exists() ? 2 * loan.notice : forever) + rental_margin;
}

inline Shared<JobRequest> sent_to_rental(Shared<JobRequest> request, const std::string& rental) {
  if (request->wishes.rental != rental) request.edit().wishes.rental = rental;
  return request;
}

// A rental's name begins with its host's: "taihu-r1" is at taihu.
inline bool is_rental_at(std::string_view rental, const SiteName& site) {
  return rental.substr(0, rental.rfind('-')) == site.value;
}

}  // namespace hansa

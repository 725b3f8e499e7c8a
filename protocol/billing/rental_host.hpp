// What a host decides about its rentals by itself: it confirms or withdraws offers, ends rentals, and charges days.
#pragma once

#include <optional>

#include "protocol/billing/billing.hpp"

namespace hansa::billing {

// Idempotent. Returns when time alone gives it more to do; nothing once all rentals are over and charged.
std::optional<WallTime> attend_to_rentals(Now now, Billing& books, Effects& out);

// This host was restored, and only the renter knows which days have a charge.
bool may_have_lost_days(const Billing& books, const Rental& rental);
// It leaves, and will never know: the past days of such rentals get charges of zero.
void waive_lost_days(Now now, Billing& books, Effects& out);

}  // namespace hansa::billing

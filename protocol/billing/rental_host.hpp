// What a host decides about its rentals by itself: it confirms or withdraws offers, ends rentals, and charges days.
#pragma once

#include <optional>

#include "protocol/billing/billing.hpp"

namespace hansa::billing {

// Idempotent. Returns when to call it again if nothing else happens; nothing once all rentals are over and charged.
std::optional<WallTime> attend_to_rentals(Now now, Billing& books, Effects& out);

// Whether this host was restored and has not heard the renter yet, so it can't know which days it has charged.
bool may_have_lost_days(const Billing& books, const Rental& rental);
// For a host that leaves before it has heard its renters: the past days of their rentals get charges of zero.
void waive_lost_days(Now now, Billing& books, Effects& out);

}  // namespace hansa::billing

// What a host decides about its rentals by itself: it confirms or withdraws offers, ends rentals, and charges days.
#pragma once

#include <optional>

#include "protocol/billing/billing.hpp"

namespace hansa::billing {

// Does what is due for each rental; idempotent. Returns the time of the next call, or nothing if all are fully charged.
std::optional<WallTime> attend_to_rentals(Now now, Billing& books, Effects& out);

// Records that the daemon has served its rentals until now. Call it at an orderly stop, where the free time begins.
void record_attendance(Now now, Billing& books, Effects& out);

// Whether this host was restored and has not heard the renter yet, so it can't know which days it has charged.
bool may_have_lost_days(const Billing& books, const Rental& rental);
// Makes past rented days free if a restored host leaves the federation before it has learned which ones it charged.
void waive_lost_days(Now now, Billing& books, Effects& out);

}  // namespace hansa::billing

// What a host decides about its rentals by itself: it confirms or withdraws offers, ends rentals, and charges days.
#pragma once

#include <optional>

#include "protocol/billing/billing.hpp"

namespace hansa::billing {

// Idempotent. Returns when time alone gives it more to do; nothing once all rentals are over and charged.
std::optional<WallTime> attend_to_rentals(Now now, Billing& books, Effects& out);

}  // namespace hansa::billing

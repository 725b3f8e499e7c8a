// Prices that change by the hour, in the terms of a run (B1a).
#pragma once

#include <vector>

#include "hansa/types/money.hpp"

namespace hansa::billing {

// Gives the terms these price steps, for a run that starts between `first` and `last`. A single step changes nothing.
void set_hours(Terms& terms, std::vector<PriceStep> steps, WallTime first, WallTime last);
// Whether a peer's steps are within their limits, and the price of its bid lies among them.
bool has_sound_hours(const Terms& terms);

}  // namespace hansa::billing

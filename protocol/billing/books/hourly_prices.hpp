// Prices by hour in the terms of a run (B1a).
#pragma once

#include <vector>

#include "hansa/types/money.hpp"

namespace hansa::billing {

// Gives the terms these steps, for a run that starts from `first` to `last`. Terms with one price stay as they are.
void set_hours(Terms& terms, std::vector<PriceStep> steps, WallTime first, WallTime last);
// Whether a peer's steps are within their limits, and the price of its bid lies among them.
bool has_sound_hours(const Terms& terms);

}  // namespace hansa::billing

// What runs draw and emit: estimates from the watts of a pool and the carbon of the site's power by hour.
#pragma once

#include <vector>

#include "hansa/types/energy.hpp"
#include "hansa/types/money.hpp"
#include "hansa/types/resources.hpp"
#include "protocol/billing/records/options.hpp"

namespace hansa::billing {

// The energy of one hour on `units` of the pool. The carbon is the average over a run of `length` from `start`.
Energy energy_per_hour(const BillingOptions& site, const Pool& pool, MicroUnits units, WallTime start, Duration length);

// The moments within a day after `from` at which the carbon changes. Later days repeat them.
std::vector<WallTime> carbon_changes(const BillingOptions& site, WallTime from);

}  // namespace hansa::billing

// Sums of the charges of any period. The journal keeps sums only for whole months, so this code reads each charge.
#pragma once

#include <vector>

#include "hansa/ports/charge_reader.hpp"

namespace hansa::billing {

// The same sums, in the same order, as ChargeReader::usage() gives for the charges that `query` finds.
std::vector<UsageSum> usage_in_period(const ChargeReader& charges, ChargeQuery query, const UsageGroups& groups);

}  // namespace hansa::billing

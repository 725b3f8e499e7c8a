// How a statement finds its late lines without reading all earlier charges.
#pragma once

#include <algorithm>

#include "hansa/types/charges.hpp"

namespace hansa::billing {

// When the month begins in the first time zone.
inline WallTime earliest_start_of(Month month) {
  return start_of_month(month, 14 * 60);
}

// The time by which queries find a row. A host may have written a late one long before it arrived.
inline WallTime filed_at(const ChargeRow& row) {
  const auto written = row.charge.value.written;
  return row.late_month == 0 ? written : std::max(written, earliest_start_of(row.late_month));
}

}  // namespace hansa::billing

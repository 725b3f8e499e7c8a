// Lets a statement find the charges that arrived after their own month was closed, without reading all older charges.
#pragma once

#include <algorithm>

#include "hansa/types/charges.hpp"

namespace hansa::billing {

// Returns the time at which the month begins in the earliest time zone, UTC+14.
inline WallTime earliest_start_of(Month month) {
  return start_of_month(month, 14 * 60);
}

// The time under which queries find a row. A late row counts in its statement's month, however early the host wrote it.
inline WallTime filed_at(const ChargeRow& row) {
  const auto written = row.charge.value.written;
  return row.late_month == 0 ? written : std::max(written, earliest_start_of(row.late_month));
}

}  // namespace hansa::billing

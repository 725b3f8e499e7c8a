// Dates and lengths of time in the cells of a table. What can't be read is a BadInput.
#pragma once

#include "src/simulator/replay/records.hpp"

namespace hansa::replay {

struct Moment {
  double unix_s = 0;
  bool is_local = false;  // the date names no zone; unix_s then treats it as UTC
};

// Reads seconds, or a date with a time of day. The column's other cells decide whether 01/02/2026 is in January.
Moment moment_in(const Records& table, Records::Column column);
// Reads a duration such as "3600", "1-02:00:00" or "1h 30m", in seconds.
double length_in(const Records& table, Records::Column column, double most_s);

}  // namespace hansa::replay

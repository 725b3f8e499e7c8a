// Dates and lengths of time in the cells of a table. What can't be read is a BadInput.
#pragma once

#include "src/simulator/replay/records.hpp"

namespace hansa::replay {

struct Moment {
  double unix_s = 0;
  bool is_local = false;  // a date that names no zone; unix_s takes it for UTC
};

// A number of seconds, or a date with a time of day. Whether 01/02/2026 is in January follows from its column.
Moment moment_in(const Records& table, Records::Column column);
// Seconds of "3600", "1-02:00:00" or "1h 30m".
double length_in(const Records& table, Records::Column column, double most_s);

}  // namespace hansa::replay

// The month of a rented day (R9). No signed record names it, so each site and each city derives it.
#pragma once

#include <algorithm>

#include "hansa/types/money.hpp"

namespace hansa::billing {

// The month of the day's noon, which has the same date in UTC as at the host. A rental ends within two years of its
// acceptance, so an earlier or much later month falls back to `accepted`.
inline Month month_of_rented_day(WallTime end, Month accepted) {
  constexpr std::int64_t half_day_ms = 43'200'000, year_9999_ms = 253'370'764'800'000, months_max = 26;
  const auto month = month_of({std::clamp(end.unix_ms, half_day_ms, year_9999_ms) - half_day_ms}, 0);
  return month >= accepted && std::int64_t{month} - accepted <= months_max ? month : accepted;
}

inline Agreement in_month(Agreement agreement, Month month) {
  agreement.month = month;
  return agreement;
}

}  // namespace hansa::billing

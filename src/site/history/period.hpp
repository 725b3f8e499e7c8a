// The time steps in which the capacity history is kept, and the periods that a report can cover.
#pragma once

#include <array>
#include <cstdint>
#include <string_view>

#include "hansa/types/result.hpp"
#include "hansa/types/time.hpp"

namespace hansa::history {

inline constexpr std::int64_t hour_s = 3'600;
inline constexpr std::int64_t day_s = 24 * hour_s;

struct Resolution {
  std::int64_t step_s = 0;
  std::int64_t kept_days = 0;

  std::int64_t steps_kept() const { return kept_days * day_s / step_s + 1; }
};
inline constexpr std::array<Resolution, 3> resolutions{{{300, 2}, {hour_s, 93}, {day_s, 1'100}}};

// Times are seconds since 1970. Steps begin at the local midnight.
inline std::int64_t step_start(std::int64_t at_s, std::int64_t step_s, std::int64_t utc_offset_minutes) {
  return at_s - (at_s + utc_offset_minutes * 60) % step_s;
}

struct Period {
  std::int64_t from_s = 0;
  std::int64_t until_s = 0;  // exclusive
  std::int64_t step_s = 0;
  std::int32_t utc_offset_minutes = 0;
  bool ends_now = false;
};

// Each end is a month (2026-12), a day (2026-12-05) or an age (30d); `until` includes its month or day. The period is
// widened to whole steps of the finest resolution that suits it, and ends now at the latest.
Result<Period> read_period(std::string_view since, std::string_view until, WallTime now,
                           std::int32_t utc_offset_minutes);

// What a period is compared with. Whole calendar months get as many months, the running month gets the same days of
// the last one, and any other period gets the same length of time. The result never overlaps the period. Where only
// longer steps are still kept, it is rounded to those.
Period period_before(const Period& period, WallTime now);

}  // namespace hansa::history

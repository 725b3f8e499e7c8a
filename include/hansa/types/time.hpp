// Time as the brain knows it: a value that comes in with each event.
//
// Instants are CLOCK_BOOTTIME (they go on while a machine sleeps, and never jump). HansaClock has no now(), so that
// pure code can't ask. Times on the wire are durations: no two sites' clocks are ever compared. WallTime is for people
// to read and decides nothing.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "hansa/types/fields.hpp"

namespace hansa {

using Duration = std::chrono::microseconds;

struct HansaClock {
  using duration = Duration;
  using rep = duration::rep;
  using period = duration::period;
  using time_point = std::chrono::time_point<HansaClock>;
  static constexpr bool is_steady = true;
};

using Instant = HansaClock::time_point;

inline constexpr Duration forever = Duration::max() / 4;
inline constexpr Instant end_of_time = Instant{forever};

// A duration as people write it: "1h30m", "1.5d", or as for Slurm "90" (minutes), "1:30:00", "2-12".
// Rounded up, and at most `forever`.
std::optional<std::uint64_t> parse_duration_s(std::string_view text);

// Milliseconds since 1970-01-01 UTC; 0 means unknown.
struct WallTime {
  std::int64_t unix_ms = 0;

  bool known() const { return unix_ms != 0; }
  auto operator<=>(const WallTime&) const = default;
};

// "2026-03-01T08:30:00.000Z"
std::string format_utc(WallTime time);
// "2026-03-01T08:30:00Z"
std::string format_utc_seconds(WallTime time);

// What the outside world says at the moment of an event.
struct Now {
  Instant instant;
  WallTime wall;
};

constexpr double seconds(Duration d) {
  return std::chrono::duration<double>(d).count();
}

}  // namespace hansa

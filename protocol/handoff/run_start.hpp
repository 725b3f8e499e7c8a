// Converts the start time of a run to the monotonic clock of this boot.
#pragma once

#include <algorithm>
#include <chrono>

#include "hansa/types/records.hpp"
#include "protocol/effects.hpp"

namespace hansa {

// The record has the start as a wall time, because that outlives a reboot. The wall clock may have been set since, so
// the age of a live run is kept between zero and its time limit.
inline Instant began_at(const RunRecord& record, Now now) {
  const auto started = record.outcome->started;
  if (record.state != RunState::started || !started.known()) return now.instant;
  const Duration ran = std::chrono::milliseconds(now.wall.unix_ms - started.unix_ms);
  if (ran < std::chrono::seconds(1)) return now.instant;  // it has just begun, and wall times are too coarse
  const auto limit = record.request->resources.time_limit;
  return now.instant - std::clamp(ran, Duration{0}, limit > Duration{0} ? limit : forever);
}

}  // namespace hansa

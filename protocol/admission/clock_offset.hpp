// Spans of time and differences of clocks, as messages say them.
#pragma once

#include <cstdint>
#include <cstdlib>

#include "hansa/types/reason.hpp"
#include "messages/joining.hpp"

namespace hansa {

inline Reason span_in_words(std::int64_t ms) {
  const auto seconds = std::llabs(ms) / 1000;
  if (seconds / 86'400 >= 2) return {ReasonCode::span_days, {{"count", seconds / 86'400}}};
  if (seconds / 3'600 >= 2) return {ReasonCode::span_hours, {{"count", seconds / 3'600}}};
  if (seconds >= 120) return {ReasonCode::span_minutes, {{"count", seconds / 60}}};
  return {seconds == 1 ? ReasonCode::span_second : ReasonCode::span_seconds, {{"count", seconds}}};
}

// "3 hours ahead of", or "3 hours behind" for a negative number.
inline Reason clock_offset(std::int64_t ahead_ms) {
  return {ahead_ms > 0 ? ReasonCode::clock_ahead : ReasonCode::clock_behind, {{"span", span_in_words(ahead_ms)}}};
}

}  // namespace hansa

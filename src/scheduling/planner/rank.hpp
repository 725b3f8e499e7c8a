// The ranks in a queue. A run's place is a time, and each higher rank moves that time ten years earlier.
#pragma once

#include <chrono>
#include <cstdint>

#include "hansa/types/time.hpp"

namespace hansa {

// From the back of the queue to its front; easy_order.cpp has the reasons.
enum class Rank : std::uint8_t {
  ordinary,
  promised,        // the run would otherwise miss its promised start
  within_share,    // the run is small, and its origin asks for little relative to its size
  promised_first,  // like `promised`, for a run that is large or within its origin's share
  brief,
  turn,  // fair shares have chosen the run to go next (easy_turns.cpp)
  at_bound,
  // Like `turn`, but ahead of `at_bound` runs. Either none of those then misses its latest start, or the first is late
  // already and the budget for overtaking pays.
  turn_first,
};

inline constexpr Duration rank_step = std::chrono::hours(24 * 3'650);

inline Instant in_rank(Rank rank, Instant order) {
  return order - static_cast<int>(rank) * rank_step;
}

// The rank of the place `order`, for a run that has waited from `since`.
inline Rank rank_of(Instant order, Instant since) {
  return static_cast<Rank>((since - order + rank_step * 9 / 10) / rank_step);
}

}  // namespace hansa

// The ranks of a line. A place is a time, and each rank lies ten years before the next.
#pragma once

#include <chrono>
#include <cstdint>

#include "hansa/types/time.hpp"

namespace hansa {

// From the back of the line to its front; easy_order.cpp has the reasons.
enum class Rank : std::uint8_t {
  ordinary,
  promised,        // it would start later than it was promised
  within_share,    // it is small, and its origin asks for little for its size
  promised_first,  // as promised, for a run that is large or within its share
  brief,
  turn,  // by fair shares (easy_turns.cpp)
  at_bound,
  turn_first,  // those at their bound have time to spare for it
};

inline constexpr Duration rank_step = std::chrono::hours(24 * 3'650);

inline Instant in_rank(Rank rank, Instant order) {
  return order - static_cast<int>(rank) * rank_step;
}

// Of the place of a run that has waited since then.
inline Rank rank_of(Instant order, Instant since) {
  return static_cast<Rank>((since - order + rank_step * 9 / 10) / rank_step);
}

}  // namespace hansa

// What a host's own queue does with a waiting run, for people who ask why it waits.
#pragma once

#include "hansa/types/ids.hpp"
#include "hansa/types/time.hpp"

namespace hansa {

// A run on one node that is expected to end within this time may go before all others.
inline constexpr Duration brief_run_max = std::chrono::minutes(5);

struct QueueFacts {
  Duration expected_run{0};   // 0: the host gives no estimate, as under Slurm
  Duration yields_for{0};     // shorter runs that arrive up to this much later may overtake it
  bool is_protected = false;  // no run may overtake it any more
  bool by_history = false;    // estimates use learned run times, not limits alone
  bool within_share = false;  // it has priority because it is small and its origin has little work queued
  bool has_turn = false;      // fair shares moved it to the front
  bool gives_way = false;     // fair shares put a run ahead of it whose owner has used less
  bool reclaims = false;      // lent runs have been given notice to make room for it

  HANSA_FIELDS(expected_run, yields_for, is_protected, by_history, within_share, appended_group, has_turn, gives_way,
               appended_group, reclaims)
  bool operator==(const QueueFacts&) const = default;
};

}  // namespace hansa

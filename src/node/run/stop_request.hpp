// How the daemon asks a wrapper to end its run: SIGUSR1 with one of these as its value.
// The wrapper is born with all signals blocked, so that a request waits until it is ready for it.
#pragma once

#include <csignal>

#include "hansa/types/reason.hpp"

namespace hansa {

inline constexpr int stop_signal = SIGUSR1;
// Makes the wrapper look for signals to its run (run_signs.hpp).
inline constexpr int wake_signal = SIGUSR2;

// 0 is what kill(1) sends.
enum class StopRequest : int {
  by_hand = 0,
  cancelled = 1,
  lease_out = 2,
  returned = 3,
  disk_limit = 4,
  disk_reserve = 5
};

inline ReasonId why_stopped(StopRequest request) {
  switch (request) {
    case StopRequest::by_hand:
      return ReasonCode::stopped_by_hand;
    case StopRequest::cancelled:
      return ReasonCode::cancelled;
    case StopRequest::lease_out:
      return ReasonCode::lease_over_here;
    case StopRequest::returned:
      return ReasonCode::returned_to_origin;
    case StopRequest::disk_limit:
      return ReasonCode::disk_limit;
    case StopRequest::disk_reserve:
      return ReasonCode::disk_reserve_taken;
  }
  return ReasonCode::stopped_by_hand;
}

}  // namespace hansa

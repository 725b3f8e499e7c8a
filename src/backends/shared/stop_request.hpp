// How the daemon asks a wrapper to end its run: SIGUSR1 with one of these as its value, through the wrapper's pidfd.
// The wrapper is born with all signals blocked, so that a request waits until it is ready for it.
#pragma once

#include <csignal>

#include "src/backends/shared/run_reasons.hpp"

namespace hansa {

inline constexpr int stop_signal = SIGUSR1;
// Makes the wrapper look for signals to its run (run_signs.hpp).
inline constexpr int wake_signal = SIGUSR2;

// 0 is what kill(1) sends.
enum class StopRequest : int { by_hand = 0, cancelled = 1, lease_out = 2, returned = 3, disk_limit = 4 };

inline const char* words_for(StopRequest request) {
  switch (request) {
    case StopRequest::by_hand:
      return run_reasons::stopped_by_hand;
    case StopRequest::cancelled:
      return run_reasons::cancelled;
    case StopRequest::lease_out:
      return run_reasons::lease_over;
    case StopRequest::returned:
      return run_reasons::returned;
    case StopRequest::disk_limit:
      return run_reasons::disk_limit;
  }
  return "stopped";
}

}  // namespace hansa

// How long a blocking call may wait: until a deadline, or until another thread ends it.
#pragma once

#include <poll.h>

#include <atomic>
#include <chrono>
#include <vector>

#include "hansa/types/result.hpp"
#include "src/base/os/fd.hpp"

namespace hansa::kubernetes {

using SteadyClock = std::chrono::steady_clock;

// Any thread. Once raised, it stays raised.
class StopFlag {
 public:
  StopFlag();

  void raise();
  bool is_raised() const { return is_raised_; }
  int fd() const { return event_.get(); }  // readable once raised

 private:
  Fd event_;
  std::atomic<bool> is_raised_ = false;
};

struct WaitLimit {
  SteadyClock::time_point deadline;
  std::vector<const StopFlag*> stops = {};

  Status check() const;
  // The timeout for one poll() on the stop flags: the time left, but at most a minute.
  int poll_ms() const;
  // Returns false if the deadline or a stop flag came before `end`.
  bool sleep_until(SteadyClock::time_point end) const;
  WaitLimit at_most(SteadyClock::duration time) const;
};

}  // namespace hansa::kubernetes

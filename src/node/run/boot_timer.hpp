// A descriptor that becomes readable at an instant of CLOCK_BOOTTIME.
#pragma once

#include <sys/timerfd.h>

#include <algorithm>
#include <optional>

#include "src/node/run/run_files.hpp"

namespace hansa {

// Before Linux 3.15 this falls back to CLOCK_MONOTONIC, so after a suspend the timer is late until it is set again.
inline Fd make_boot_timer() {
  const int timer = ::timerfd_create(CLOCK_BOOTTIME, TFD_CLOEXEC | TFD_NONBLOCK);
  return Fd(timer >= 0 ? timer : ::timerfd_create(CLOCK_MONOTONIC, TFD_CLOEXEC | TFD_NONBLOCK));
}

// Passing nullopt disarms the timer.
inline void set_boot_timer(const Fd& timer, std::optional<std::int64_t> at_us) {
  const auto now_us = boottime_us();
  const auto left_us = at_us ? std::max(*at_us, now_us + 1) - now_us : 0;
  itimerspec when{};
  when.it_value = {.tv_sec = left_us / 1'000'000, .tv_nsec = left_us % 1'000'000 * 1'000};
  ::timerfd_settime(timer.get(), 0, &when, nullptr);
}

}  // namespace hansa

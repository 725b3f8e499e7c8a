// Uptime: the total time that daemons have run on this journal.
//
// Finished jobs and runs expire by this time. The boot clock starts anew at each reboot, and a wrong wall clock would
// delete them early. The uptime is saved at each stop and once an hour, so a crash can only keep a record longer.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>

#include "protocol/effects.hpp"

namespace hansa {

class Uptime {
 public:
  static constexpr const char* fact = "uptime_us";
  static constexpr Duration save_period = std::chrono::hours(1);

  Uptime() = default;
  Uptime(Instant start, Duration before) : zero_(start - before), saved_at_(start) {}

  // The uptime at this instant, to be stored in a record. It is rounded up to a whole second, so it is never 0.
  std::uint32_t stamp(Instant at) const {
    return static_cast<std::uint32_t>((at - zero_) / std::chrono::seconds(1) + 1);
  }

  // A record that an older release wrote has the stamp 0, and counts as new.
  Instant instant_of(std::uint32_t stamp, Instant now) const {
    return stamp == 0 ? now : std::min(now, zero_ + std::chrono::seconds(stamp));
  }

  bool is_save_due(Instant now) const { return now >= saved_at_ + save_period; }

  void save(Instant now, Effects& out) {
    saved_at_ = now;
    out.persist.emplace_back(PutFact{fact, static_cast<std::uint64_t>((now - zero_).count())});
  }

 private:
  Instant zero_;
  Instant saved_at_;
};

}  // namespace hansa

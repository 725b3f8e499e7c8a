// Throttle: limits the rate of requests, for each address (or other key) and in all.
#pragma once

#include <cstddef>
#include <map>
#include <string>

#include "hansa/types/token_bucket.hpp"

namespace hansa {

struct ThrottleOptions {
  double burst_per_address = 10;
  double per_minute_and_address = 20;
  double burst = 60;
  double per_minute = 120;
  std::size_t addresses_max = 4'096;
};

class Throttle {
 public:
  explicit Throttle(const ThrottleOptions& options = {})
      : of_address_{options.burst_per_address, options.per_minute_and_address / 60},
        of_all_{options.burst, options.per_minute / 60},
        addresses_max_(options.addresses_max),
        all_(of_all_, Instant{}) {}

  bool admits(const std::string& address, Instant now) {
    if (addresses_.size() >= addresses_max_) forget_full(now);
    if (addresses_.size() >= addresses_max_ && !addresses_.contains(address)) return false;
    auto& own = addresses_.try_emplace(address, of_address_, now).first->second;
    const bool room = own.refill(of_address_, now) >= 1;
    if (all_.refill(of_all_, now) < 1 || !room) return false;
    own.take(1);
    all_.take(1);
    return true;
  }
  // Resets the limit of this address, so that it may send a full burst again.
  void forgive(const std::string& address) { addresses_.erase(address); }

 private:
  void forget_full(Instant now) {
    for (auto at = addresses_.begin(); at != addresses_.end();) {
      const bool full = at->second.refill(of_address_, now) >= of_address_.capacity;
      at = full ? addresses_.erase(at) : std::next(at);
    }
  }

  TokenRate of_address_;
  TokenRate of_all_;
  std::size_t addresses_max_;
  TokenBucket all_;
  std::map<std::string, TokenBucket> addresses_;
};

}  // namespace hansa

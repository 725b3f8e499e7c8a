// TokenBucket: a rate limit that allows bursts. The bucket holds at most `capacity` tokens and refills at a steady
// rate. Each event takes tokens out.
#pragma once

#include <algorithm>

#include "hansa/types/time.hpp"

namespace hansa {

struct TokenRate {
  double capacity = 0;
  double per_second = 0;
};

class TokenBucket {
 public:
  TokenBucket(const TokenRate& rate, Instant now) : tokens_(rate.capacity), at_(now) {}

  // Returns how many tokens there are now. The rate may differ from call to call, since an operator can change it.
  double refill(const TokenRate& rate, Instant now) {
    tokens_ = std::min(rate.capacity, tokens_ + seconds(now - at_) * rate.per_second);
    at_ = now;
    return tokens_;
  }
  // Call refill() first, and take no more than it returned.
  void take(double tokens) { tokens_ -= tokens; }

 private:
  double tokens_;
  Instant at_;
};

}  // namespace hansa

// CallQuota: how many calls of one caller this site thinks about.
//
// A call costs the planner an estimate, and its bids hold units; a caller that asks without end would have both to
// itself. Each caller has a bucket of calls that fills again at a steady rate. One that has emptied its bucket is
// declined without a look, and told how long to wait: until half of it is there again, so that it does not come back
// for every single one.
#pragma once

#include <algorithm>
#include <map>
#include <optional>
#include <string>

#include "hansa/types/centres.hpp"
#include "hansa/types/ids.hpp"
#include "hansa/types/token_bucket.hpp"

namespace hansa {

struct CallQuotaOptions {
  // Calls of one caller in a second, and how many it may save up. Raising them serves origins of many small and
  // different jobs; equal jobs share a call. Sane: 100–5,000 a second.
  double per_second = 1'000;
  double saved_max = 2'000;
};

class CallQuota {
 public:
  explicit CallQuota(CallQuotaOptions options) : rate_{options.saved_max, options.per_second} {}

  // Nothing: the call is taken. Else how long the caller should not ask again. `owner` is as in JobRoute: each origin
  // behind a centre has a bucket of its own, and all of them together have a larger one.
  std::optional<Duration> refuse(Instant now, const SiteName& caller, const std::string& owner = {}) {
    constexpr std::size_t owners_max = 16'384;
    constexpr double origins_at_full_rate = 8;
    if (owner.empty()) return take(now, buckets_, caller, rate_);
    if (owners_.size() >= owners_max) owners_.clear();
    if (const auto wait = take(now, owners_, name_of_owner(caller, owner.substr(0, 64)), rate_)) return wait;
    return take(now, centres_, caller,
                {rate_.capacity * origins_at_full_rate, rate_.per_second * origins_at_full_rate});
  }

 private:
  using Buckets = std::map<SiteName, TokenBucket>;

  static std::optional<Duration> take(Instant now, Buckets& buckets, const SiteName& name, const TokenRate& rate) {
    auto& bucket = buckets.try_emplace(name, rate, now).first->second;
    const auto saved = bucket.refill(rate, now);
    if (saved >= 1) {
      bucket.take(1);
      return std::nullopt;
    }
    const auto wait = (std::max(1.0, rate.capacity / 2) - saved) / rate.per_second;
    return Duration{static_cast<Duration::rep>(wait * 1e6)};
  }

  TokenRate rate_;
  Buckets buckets_;  // of known sites only: nobody else is heard
  Buckets centres_;
  Buckets owners_;
};

}  // namespace hansa

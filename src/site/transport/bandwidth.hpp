// Bandwidth: enforces the operator's caps for each direction, in total and per peer. Callers pass in the time.
#pragma once

#include <algorithm>
#include <array>
#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <utility>

#include "hansa/types/ids.hpp"

namespace hansa::transport {

using Clock = std::chrono::steady_clock;
inline constexpr Clock::time_point never = Clock::time_point::max();

// The current cap in bytes per second for one peer, or for all peers together if the name is empty. 0: no cap.
using BandwidthCaps = std::function<std::uint64_t(const SiteName&)>;

enum class Direction : std::uint8_t { out, in };

class Bandwidth {
 public:
  void set(BandwidthCaps caps) {
    caps_ = std::move(caps);
    accounts_.clear();
  }

  // Returns the time at which a link at the capped rate would have carried these bytes, after all earlier ones.
  Clock::time_point charge(const SiteName& peer, Direction direction, std::size_t bytes, Clock::time_point now) {
    constexpr std::chrono::milliseconds saved_max{100};  // credit for a thread that woke late
    auto carried = now;
    for (auto* account : {&account_of({}, now), &account_of(peer, now)}) {
      if (account->rate == 0) continue;
      auto& free_at = account->free_at[static_cast<std::size_t>(direction)];
      free_at = std::max(free_at, now - saved_max) + std::chrono::nanoseconds(bytes * 1'000'000'000 / account->rate);
      carried = std::max(carried, free_at);
    }
    return carried;
  }

  // The bytes that the caps allow in 20 ms. A larger piece would delay other messages.
  std::size_t piece_bytes_max(const SiteName& peer, Clock::time_point now) {
    std::size_t bytes = SIZE_MAX;
    for (const auto rate : {account_of({}, now).rate, account_of(peer, now).rate})
      if (rate > 0) bytes = std::min<std::size_t>(bytes, rate / 50 + 1);
    return bytes;
  }

 private:
  struct Account {
    std::uint64_t rate = 0;
    Clock::time_point valid_until{};  // caps depend on the time of day, so `rate` is refreshed
    std::array<Clock::time_point, 2> free_at{};
  };

  Account& account_of(const SiteName& name, Clock::time_point now) {
    auto& account = accounts_[name];
    if (caps_ && now >= account.valid_until) {
      account.rate = caps_(name);
      account.valid_until = now + std::chrono::seconds(1);
    }
    return account;
  }

  BandwidthCaps caps_;
  std::map<SiteName, Account> accounts_;
};

}  // namespace hansa::transport

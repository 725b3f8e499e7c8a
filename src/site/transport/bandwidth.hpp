// Bandwidth: keeps the operator's caps, for each direction, in all and by peer. Time is an argument.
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

// Bytes a second that one peer may take now, or all together for an empty name. 0: no cap.
using BandwidthCaps = std::function<std::uint64_t(const SiteName&)>;

enum class Direction : std::uint8_t { out, in };

class Bandwidth {
 public:
  void set(BandwidthCaps caps) {
    caps_ = std::move(caps);
    accounts_.clear();
  }

  // When a link as fast as the caps would have carried these bytes, behind all that was charged before.
  Clock::time_point charge(const SiteName& peer, Direction direction, std::size_t bytes, Clock::time_point now) {
    constexpr std::chrono::milliseconds saved_max{100};  // makes up for a thread that woke late
    auto carried = now;
    for (auto* account : {&account_of({}, now), &account_of(peer, now)}) {
      if (account->rate == 0) continue;
      auto& free_at = account->free_at[static_cast<std::size_t>(direction)];
      free_at = std::max(free_at, now - saved_max) + std::chrono::nanoseconds(bytes * 1'000'000'000 / account->rate);
      carried = std::max(carried, free_at);
    }
    return carried;
  }

  // What the caps let through in 20 ms: a larger piece would make others wait.
  std::size_t piece_bytes_max(const SiteName& peer, Clock::time_point now) {
    std::size_t bytes = SIZE_MAX;
    for (const auto rate : {account_of({}, now).rate, account_of(peer, now).rate})
      if (rate > 0) bytes = std::min<std::size_t>(bytes, rate / 50 + 1);
    return bytes;
  }

 private:
  struct Account {
    std::uint64_t rate = 0;
    Clock::time_point valid_until{};  // caps change by the hour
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

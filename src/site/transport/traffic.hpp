// Traffic: what passed to and from each peer. The transport's thread writes it, and any thread reads it.
#pragma once

#include <atomic>
#include <mutex>

#include "src/site/transport/bandwidth.hpp"

namespace hansa::transport {

class Traffic {
 public:
  struct OfPeer {
    std::atomic<std::uint64_t> sent{0}, received{0};
    std::atomic<Clock::time_point> busy_until{};  // Flow::busy_until() of the bulk lane
  };

  // The reference stays valid as long as this object lives.
  OfPeer& of(const SiteName& peer) {
    const std::scoped_lock lock(mutex_);
    return peers_[peer];
  }

  std::map<SiteName, std::uint64_t> bytes(Direction direction) const {
    std::map<SiteName, std::uint64_t> found;
    const std::scoped_lock lock(mutex_);
    for (const auto& [name, peer] : peers_) found[name] = direction == Direction::out ? peer.sent : peer.received;
    return found;
  }

 private:
  mutable std::mutex mutex_;
  std::map<SiteName, OfPeer> peers_;
};

}  // namespace hansa::transport

// Reactor: what everything on the transport's own thread shares.
#pragma once

#include <atomic>
#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include <zmq.hpp>

#include "hansa/ports/transport.hpp"
#include "src/base/os/proxy.hpp"
#include "src/site/transport/dial_history.hpp"
#include "src/site/transport/link.hpp"
#include "src/site/transport/names.hpp"
#include "src/site/transport/outbox.hpp"
#include "src/site/transport/poller.hpp"
#include "src/site/transport/sockets.hpp"
#include "src/site/transport/traffic.hpp"

namespace hansa::transport {

class PeerLane;

struct Counters {
  std::atomic<std::uint64_t> frames_sent{0}, frames_received{0}, bytes_sent{0}, bytes_received{0};
  std::atomic<std::uint64_t> frames_dropped{0}, frames_refused{0}, handshakes_refused{0};
};

struct DialTiming {
  std::chrono::milliseconds yield{300};  // how long the side whose connection isn't preferred waits to be dialled
  std::chrono::milliseconds pause_first{100};
  std::chrono::milliseconds pause_longest{3000};
  std::chrono::milliseconds rare_after{60'000};  // for how long nobody answers before attempts become rare
  std::chrono::milliseconds rare{10'000};        // from the start of one such attempt to the next
  std::chrono::milliseconds spare{1000};         // how long a connection that isn't needed any more is left open
};

struct Reactor {
  TransportHandler& handler;
  CurveKeys keys;
  Run run = 0;  // of this process
  SocketTiming timing;
  DialTiming dialling;
  std::array<OutboxBounds, lane_count> bounds;  // by lane
  std::function<void(const std::string&)> notice;
  std::function<void(const std::string&)> remark;
  std::chrono::milliseconds goodbye;  // how long what was sent before an orderly end may take to leave

  zmq::context_t context{io_threads};
  Poller poller;
  Names names;
  Counters counters;
  std::map<TransportKey, CurveKeys> dials_as{};  // by the peer's key, in place of `keys`
  std::set<SiteName> tries_spare_key{};          // the peers that are dialled with their spare key, or with ours
  std::map<std::pair<SiteName, Lane>, DialHistory> dial_histories{};
  Proxies proxies{};
  Bandwidth bandwidth{};
  Traffic traffic{};
  std::function<PeerLane*(const SiteName&, Lane)> lane_of{};  // null when there is none
  std::vector<std::shared_ptr<Outbox>> woken{};               // of lanes that may be able to send again
  Clock::time_point deadline = never;                         // of the next tick
  Term last_term = 0;                                         // the highest of all links that are gone
  Clock::time_point now = Clock::now();
  bool timers_changed = true;
  bool ending = false;  // an orderly end: sockets are closed, but connections are not cut
  // Closed in the midst of their own work; they go when the turn is over.
  std::vector<std::unique_ptr<Pollable>> graveyard;

  void tick_by(Clock::time_point moment) { deadline = std::min(deadline, moment); }
};

// Messages read or sent for one connection before others have their turn.
constexpr int messages_per_turn(Lane lane) {
  return lane == Lane::bulk ? 1 : 64;
}

constexpr std::size_t index_of(Lane lane) {
  return static_cast<std::size_t>(lane);
}
std::string to_word(Lane lane);

}  // namespace hansa::transport

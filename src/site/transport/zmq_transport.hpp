// ZmqTransport: frames between sites over ZeroMQ with CURVE.
//
// Each lane listens on a ROUTER and dials each peer that has endpoints with a DEALER of its own. Every connection is
// encrypted and both ends are known by their keys before a frame passes: the dialling side speaks to the holder of the
// peer's key only, and the listening side lets in known keys only. One connection carries both directions, whoever
// opened it. When both sides can dial, the one with the smaller transport key does, and the other waits a moment and
// dials only if nothing comes. A lane keeps its first connection. Should two meet all the same, the one dialled by the
// smaller key is used and the other closed (link.hpp).
//
// Bounds, for each lane of each peer: `queue` in the transport, and what libzmq and the kernel hold of one connection
// (64 messages on the control lane, 4 on the bulk lane). All of it is dropped when the connection breaks.
#pragma once

#include <array>
#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "hansa/ports/transport.hpp"
#include "src/base/os/proxy.hpp"
#include "src/site/transport/bandwidth.hpp"

namespace hansa {

struct QueueBounds {
  std::size_t frames_max = 0;
  std::size_t bytes_max = 0;
};

// See spare_keys.hpp.
struct SpareKeyOptions {
  std::optional<std::array<std::uint8_t, 32>> identity_secret;  // given when peers may expect another transport key
  bool is_in_doubt = true;                                      // perhaps all of them do
  bool has_rotated = false;                                     // one that was away, or restored, may do so at any time
  std::function<void()> key_works = [] {};                      // the doubt is over; from the transport's thread
  std::chrono::milliseconds patience{10'000};                   // without a link, before the other key is tried
};

struct ZmqTransportOptions {
  TransportKey public_key;
  std::array<std::uint8_t, 32> secret_key{};
  SpareKeyOptions spare = {};

  // "tcp://192.0.2.1:7700", "tcp://*:7700", "tcp://127.0.0.1:*" (the system chooses a port). Empty: dials out only.
  std::vector<std::string> listen;
  std::vector<std::string> bulk_listen;
  Proxies proxies{};

  QueueBounds queue{.frames_max = 65'536, .bytes_max = 16u << 20};
  QueueBounds bulk_queue{.frames_max = 256, .bytes_max = 32u << 20};
  QueueBounds stream_queue{.frames_max = 65'536, .bytes_max = 256u << 20};  // each stream has a window of its own

  // A connection that has not proved itself by then is cut; raise it for links slower than a second a round trip.
  std::chrono::milliseconds handshake_time{5000};
  // How often an idle connection is asked for a sign of life, and how long it may be silent before it is lost. On the
  // bulk lane libzmq takes ten times as long: an older peer's large frame on a slow link is no silence.
  std::chrono::milliseconds heartbeat_interval{2000};
  std::chrono::milliseconds silence_max{6000};
  // How long the side with the larger key waits to be dialled before it dials itself.
  std::chrono::milliseconds yield{300};
  // Pauses between rounds of dialling double from the first to the longest.
  std::chrono::milliseconds redial_first{100};
  std::chrono::milliseconds redial_longest{3000};
  // Once no daemon has answered for `rare_after`, attempts begin `redial_rare` apart.
  std::chrono::milliseconds rare_after{60'000};
  std::chrono::milliseconds redial_rare{10'000};

  // How long, at an orderly end, what was sent before may take to leave.
  std::chrono::milliseconds goodbye{200};

  // Told in words about refused connections and breaches, from the transport's thread; for a log with a rate limit.
  std::function<void(const std::string&)> notice = [](const std::string&) {};
  // The same about what garbage looks like, and now and then a peer in good order.
  std::function<void(const std::string&)> remark = [](const std::string&) {};
};

class ZmqTransport : public Transport {
 public:
  // Binds, then starts the thread. `handler` outlives the transport. Links that are up go down when it is destroyed.
  static Result<std::unique_ptr<ZmqTransport>> start(ZmqTransportOptions options, TransportHandler& handler);
  ~ZmqTransport() override;

  // Says goodbye, closes every link and ends the thread; the handler is not called after that. What is sent later is
  // dropped, so that a daemon can stop its transport before whatever still sends.
  void stop();

  using Transport::send;
  bool send(const SiteName& to, Lane lane, std::string frame, Haste haste) override;
  void set_peers(std::vector<PeerAddress> peers) override;
  void cut_off(const SiteName& peer, std::uint32_t for_how_long_ms) override;
  void redial(const SiteName& peer) override;
  TransportCounters counters() const override;

  // The stream lane is dialled and kept for at least so long. Both sites must ask, as either may be the one that dials.
  void keep_stream_lane(const SiteName& peer, std::chrono::milliseconds time);

  // For every lane but control. `caps` is called from the transport's thread, and must not block.
  void set_bandwidth(transport::BandwidthCaps caps);
  std::map<SiteName, std::uint64_t> bytes_by_peer(transport::Direction direction) const;
  // Whether large bulk frames of this peer are arriving, or wait for a cap.
  bool is_receiving_from(const SiteName& peer) const;

  // Where it listens, with the ports that the system chose.
  std::vector<std::string> endpoints(Lane lane) const;

 private:
  struct Parts;
  explicit ZmqTransport(std::unique_ptr<Parts> parts);
  std::unique_ptr<Parts> parts_;
};

// A new key pair for a site's connections.
struct TransportKeyPair {
  TransportKey public_key;
  std::array<std::uint8_t, 32> secret_key{};
};
TransportKeyPair make_transport_keys();

}  // namespace hansa

// Peers: who may connect, by name and by key, and the lanes to each.
//
// A User-Id is the connection's key in Z85, as the authenticator accepted it; whose key that is, is looked up here with
// every message, so that a peer that was removed or whose key was changed is nobody at once. A peer with a new key is a
// new peer: its old connections are cut.
#pragma once

#include <array>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "src/site/transport/peer_lane.hpp"
#include "src/site/transport/transport_queue.hpp"

namespace hansa::transport {

std::string z85_of(const TransportKey& key);

class Peers {
 public:
  using Listeners = std::array<std::unique_ptr<Listener>, 2>;

  Peers(Reactor& reactor, TransportQueue& queue, const Listeners& listeners)
      : reactor_(reactor), queue_(queue), listeners_(listeners) {}

  void set(std::vector<PeerAddress> addresses);
  void cut_off(const SiteName& site, std::chrono::milliseconds time);
  bool has_cut_any_off() const;
  void redial(const SiteName& site);
  void keep_stream_lane(const SiteName& site, std::chrono::milliseconds time);
  void clear();

  // The lane of the peer that holds this key; null when it is not admitted, or cut off for now.
  PeerLane* admitted(std::string_view user_id, Lane lane);
  bool admits(std::string_view user_id) { return admitted(user_id, Lane::control) != nullptr; }
  // Whether an operator must hear that this key was refused. Not before it is known who is a peer, nor of a peer that
  // is cut off for a moment or has just changed its key.
  bool is_unknown_key(std::string_view user_id) const;
  // Whether a key that is not admitted now may be soon: its peer is cut off, or it is not known yet who is a peer.
  bool may_come_later(std::string_view user_id) const { return !are_set_ || by_user_id_.contains(user_id); }
  PeerLane* lane_of(const SiteName& site, Lane lane);
  PeerLane* owner_of(const Outbox& outbox);

  void tick();
  Clock::time_point deadline() const;

 private:
  struct Peer {
    PeerAddress address;
    std::string user_id;
    Clock::time_point cut_until = Clock::time_point::min();
    std::array<std::unique_ptr<PeerLane>, lane_count> lanes;
  };
  using Table = std::map<SiteName, std::unique_ptr<Peer>>;

  bool usable(const PeerAddress& address) const;
  void remove_unless_in(const std::map<SiteName, PeerAddress>& wanted);
  void add(PeerAddress address);
  Table::iterator remove(Table::iterator it);

  Reactor& reactor_;
  TransportQueue& queue_;
  const Listeners& listeners_;
  Table peers_;
  std::map<std::string, Peer*, std::less<>> by_user_id_;
  std::map<const Outbox*, PeerLane*> by_outbox_;
  std::map<std::string, Clock::time_point, std::less<>>
      former_;  // keys of peers until lately, and until when they count
  bool are_set_ = false;
};

}  // namespace hansa::transport

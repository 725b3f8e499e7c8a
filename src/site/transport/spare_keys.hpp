// SpareKeys: two sites meet although one has another transport key than the other expects (A28).
//
// Problem: a site from a backup has a key that its peers have retired, and lacks the newer one. Idea: each site has a
// spare key, the Curve25519 form of its identity key, which peers can compute. A site that doubts its key and reaches
// nobody uses the spare one for a while. Peers accept it while they have no link to that site, and now and then dial
// it. A site that has rotated its key also dials with its spare key now and then: its greeting names the new one.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "src/site/transport/peers.hpp"
#include "src/site/transport/zmq_transport.hpp"

namespace hansa::transport {

class SpareKeys {
 public:
  SpareKeys(Reactor& reactor, Peers& peers, const Peers::Listeners& listeners)
      : reactor_(reactor), peers_(peers), listeners_(listeners) {}

  void configure(SpareKeyOptions options);
  // Passes them on, each with the key that is tried now.
  void set(std::vector<PeerAddress> addresses);
  // A connection has proved that it holds this key.
  void offer(std::string_view user_id);
  void tick();
  Clock::time_point deadline() const { return sites_.empty() ? never : next_look_; }

 private:
  struct Site {
    PeerAddress address;
    TransportKey spare;
    bool uses_spare = false;
    bool is_shown_spare = false;  // of this site; such a turn ends even with a link
    Clock::time_point turn_ends;  // of the key in use, if there is no link by then

    const TransportKey& key(bool of_spare) const { return of_spare ? spare : address.key; }
  };

  // Null while the site is cut off.
  const PeerLane* lane_of(const Site& site) const;
  void begin_turn(Site& site, bool uses_spare, bool is_shown_spare = false) const;
  void next_turn(Site& site) const;
  void pass_on();
  void look_at_own_key(bool has_link);
  void swap_own_keys();

  Reactor& reactor_;
  Peers& peers_;
  const Peers::Listeners& listeners_;
  SpareKeyOptions options_;
  std::map<SiteName, Site> sites_;
  Clock::time_point next_look_;

  CurveKeys own_spare_;
  std::optional<CurveKeys> unused_keys_;  // of this site, while it doubts its key
  bool uses_spare_ = false;
  bool had_link_ = false;
  Clock::time_point since_;  // the last change of these two
};

}  // namespace hansa::transport

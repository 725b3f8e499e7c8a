// SpareKeys: lets two sites connect although one has another transport key than the other expects (A28).
//
// A site that was restored from a backup may have a key that its peers have retired, and lack the newer one. So each
// site has a spare key, the Curve25519 form of its identity key, which peers can compute. A site that doubts its key
// and reaches nobody uses the spare one for a while. Peers accept and sometimes dial it while they have no link to that
// site. A site that has rotated its key also sometimes dials with its spare key, and its greeting names the new key.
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
  // Passes the addresses on to Peers, each with the key that is currently being tried.
  void set(std::vector<PeerAddress> addresses);
  // Call this when a connection has proved its key `user_id`. If that is a peer's key not in use, switches to that key.
  void offer(std::string_view user_id);
  void tick();
  Clock::time_point deadline() const { return sites_.empty() ? never : next_look_; }

 private:
  struct Site {
    PeerAddress address;
    TransportKey spare;
    bool uses_spare = false;
    bool is_shown_spare = false;  // we dial with our own spare key, until `turn_ends` even if a link comes up
    Clock::time_point turn_ends;  // when the next key is tried, if there is no link by then

    const TransportKey& key(bool of_spare) const { return of_spare ? spare : address.key; }
  };

  // The site's control lane; null while the site is not admitted.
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
  std::optional<CurveKeys> unused_keys_;  // our key pair that is not in use; set while our key is in doubt
  bool uses_spare_ = false;
  bool had_link_ = false;
  Clock::time_point since_;  // when uses_spare_ or had_link_ last changed
};

}  // namespace hansa::transport

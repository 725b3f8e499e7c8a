// OuterLinks: what a centre knows of the centres of other federations.
//
// These are no members: they get no gossip, no probe for others and no copy. Once a period each side asks for the
// other's sums, and the answer has only what has changed. The question also measures the round trip, and shows that the
// peer lives.
#pragma once

#include <deque>
#include <map>
#include <optional>
#include <vector>

#include "hansa/types/rng.hpp"
#include "protocol/capacity/capacity_view.hpp"
#include "protocol/effects.hpp"
#include "protocol/market/view.hpp"
#include "protocol/membership/member.hpp"

namespace hansa {

class OuterLinks {
 public:
  OuterLinks(const StoreId& store, Duration period, Rng rng);

  void set_peers(Instant now, const std::vector<KnownSite>& peers);
  void link(const SiteName& peer, bool up);
  // What the outer peers are told from now on.
  void publish(SiteRecord record);
  void publish(CapacityDigest digest);

  void step(const SiteName& from, const AskSums& ask, Effects& out) const;
  // Returns false for an answer that is overtaken, or was never asked for.
  bool step(Now now, const SiteName& from, const Sums& sums);
  void tick(Now now, Effects& out);
  std::optional<Instant> deadline() const;

  bool knows(const SiteName& site) const { return peers_.contains(site); }
  bool is_connected(const SiteName& site) const { return knows(site) && peers_.at(site).is_connected; }
  LinkFacts facts(const SiteName& site) const;
  // The peers that have not answered for a while, each with the time since when.
  std::map<SiteName, Instant> silent() const;
  CapacityView& capacity() { return capacity_; }
  const CapacityView& capacity() const { return capacity_; }

 private:
  struct Peer {
    IdentityKey identity;
    bool is_connected = false;
    bool is_alive = false;
    Instant heard{};
    RoundTrip rtt{};
    std::uint64_t record_version = 0;
    DigestVersion digest_version{};
    std::deque<std::pair<std::uint64_t, Instant>> unanswered{};  // the latest questions, and when each left
  };

  Duration patience() const;
  void learn(Instant now, const SiteName& from, Peer& peer, const Sums& sums);

  StoreId store_;
  Duration period_;
  // Numbers questions and versions. It starts anywhere, so that no number of an earlier daemon is used again.
  std::uint64_t counter_;
  std::optional<SiteRecord> record_;
  std::optional<CapacityDigest> digest_;
  std::map<SiteName, Peer> peers_;
  CapacityView capacity_;
  Instant next_question_{};
};

}  // namespace hansa

// PeerDirectory: who may connect with this site, under which identity and key, and where each is reached.
//
// These are the configured sites and those whom the federation admitted; never who is banned. A configured peer
// overrides a member of the same name. A site's own signed record says where it is reached and which transport key it
// has now; that is kept, so that it is found again after a restart.
//
// Invariants: (1) no two peers have one transport key, nor any this site's own; (2) of a site nothing is believed
// beyond what it signed under the identity that is known for it.
#pragma once

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "protocol/admission/admissions.hpp"
#include "protocol/effects.hpp"
#include "protocol/membership/membership.hpp"

namespace hansa {

class PeerDirectory {
 public:
  // `admissions` is null where there are only configured peers. It and `membership` must outlive this object.
  PeerDirectory(SiteName self, const TransportKey& own_key, Admissions* admissions, Membership& membership)
      : self_(std::move(self)), own_key_(own_key), admissions_(admissions), membership_(membership) {}

  void restore(const std::map<std::string, std::string>& documents);

  // --- Changes. Each one updates Membership, and adds the new roster of allowed peers to `out`.
  void set_configured(Now now, std::vector<KnownSite> peers, Effects& out);
  void set_own_key(const TransportKey& key) { own_key_ = key; }
  // Applies what the federation has decided since the last call.
  void follow_admissions(Now now, Effects& out);
  // Call it when a newer record of `site` has been verified.
  void record_learned(Now now, const SiteName& site, Effects& out);
  void put_address(const SiteName& site, const KeptAddress& kept, Effects& out);
  void forget_addresses(Effects& out);

  // --- Views.
  const KnownSite* find(const SiteName& site) const;
  // The identity key under which the site is configured or admitted; null if it is neither.
  const IdentityKey* identity_of(const SiteName& site) const;
  // Whether the name is known at all, even if that site may not connect.
  bool knows(const SiteName& site) const;
  // Whether the site's membership looks expired, so that it may connect only to prove a renewal (Admissions::doubted).
  bool is_doubted(const SiteName& site) const { return doubted_.contains(site); }
  bool announces(const SiteName& site, const char* label) const;
  // False until set_configured() has been called. Until then, find() and known() may lack peers.
  bool is_configured() const { return is_configured_; }
  const std::vector<KnownSite>& configured() const { return configured_; }
  // The members of this site's federation, and at a centre the centres of others. find() knows both kinds.
  const std::vector<KnownSite>& known() const { return known_; }
  const std::vector<KnownSite>& outer() const { return outer_; }
  bool is_outer(const SiteName& site) const { return std::ranges::contains(outer_, site, &KnownSite::site); }
  // Grows whenever known() or outer() changes.
  std::uint64_t version() const { return version_; }
  std::size_t size() const { return known_.size(); }
  // The time at which a peer was last added. A new peer needs a moment to connect before its silence means a failure.
  Instant last_added() const { return last_added_; }

 private:
  void refresh(Now now, Effects& out);
  std::vector<PeerAddress> make_roster(const std::vector<KnownSite>& known, std::set<SiteName> names);
  std::string why_removed(const KnownSite& site) const;
  PeerAddress address_of(const SiteName& site, const IdentityKey& identity, const PeerAddress& base) const;

  SiteName self_;
  TransportKey own_key_;
  Admissions* admissions_;
  Membership& membership_;
  bool is_configured_ = false;
  std::vector<KnownSite> configured_;
  std::vector<KnownSite> known_;  // the configured and the admitted, without the banned
  std::vector<KnownSite> outer_;
  std::uint64_t version_ = 0;
  std::set<SiteName> doubted_;
  Instant last_added_{};
  std::optional<std::vector<PeerAddress>> roster_;
  std::map<SiteName, KeptAddress> addresses_;
};

}  // namespace hansa

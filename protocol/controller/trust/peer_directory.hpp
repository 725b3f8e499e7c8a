// PeerDirectory: who may connect with this site, under which identity and key, and where each is reached.
//
// These are the configured sites and those whom the federation admitted; never who is banned. A configured peer
// outweighs a member of its name. A site's own signed record says where it is reached and which transport key it has
// now; that is kept, so that it is found again after a restart.
//
// Invariants: (1) no two peers have one transport key, nor any this site's own; (2) of a site nothing is believed
// beyond what it signed under the identity that is known for it.
#pragma once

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
  // `admissions` is null where there are configured peers only. All that is referred to outlives the directory.
  PeerDirectory(SiteName self, const TransportKey& own_key, Admissions* admissions, Membership& membership)
      : self_(std::move(self)), own_key_(own_key), admissions_(admissions), membership_(membership) {}

  // From the documents of the journal.
  void restore(const std::map<std::string, std::string>& documents);

  // --- What changes it. Membership hears of each change, and the roster of the same effects names who may connect.
  void set_configured(Now now, std::vector<KnownSite> peers, Effects& out);
  void set_own_key(const TransportKey& key) { own_key_ = key; }
  // What the federation decided since the last call; peers that sent false signatures are cut off.
  void follow_admissions(Now now, Effects& out);
  // A newer record of this site was verified.
  void record_learned(Now now, const SiteName& site, Effects& out);
  void put_address(const SiteName& site, const KeptAddress& kept, Effects& out);
  void forget_addresses(Effects& out);

  // --- Views.
  const KnownSite* find(const SiteName& site) const;
  // Under which it is configured or admitted; null when it is neither.
  const IdentityKey* identity_of(const SiteName& site) const;
  // By its name, whether it may speak to this site or not.
  bool knows(const SiteName& site) const;
  // It may connect, but only to show statements (Admissions::doubted).
  bool is_doubted(const SiteName& site) const { return doubted_.contains(site); }
  // Whether its record is known, and has this label.
  bool announces(const SiteName& site, const char* label) const;
  // Until it is, the views may lack peers.
  bool is_configured() const { return is_configured_; }
  const std::vector<KnownSite>& configured() const { return configured_; }
  const std::vector<KnownSite>& known() const { return known_; }
  std::size_t size() const { return known_.size(); }
  // When one was last added: it has had no time to be heard.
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
  std::set<SiteName> doubted_;
  Instant last_added_{};
  std::optional<std::vector<PeerAddress>> roster_;
  std::map<SiteName, KeptAddress> addresses_;
};

}  // namespace hansa

// Neighbours: the sites on both sides of a centre, seen in one way. Jobs always pass from one side to the other.
#pragma once

#include <array>
#include <vector>

#include "protocol/centre/hidden_names.hpp"
#include "protocol/centre/outer_links.hpp"
#include "protocol/controller/trust/peer_directory.hpp"
#include "protocol/membership/membership.hpp"

namespace hansa {

// inner: the members of the centre's own federation; outer: the centres of other federations.
enum class CentreSide : std::uint8_t { inner, outer };

constexpr CentreSide opposite(CentreSide side) {
  return side == CentreSide::inner ? CentreSide::outer : CentreSide::inner;
}

class Neighbours {
 public:
  // The arguments that are passed by reference must outlive this object.
  Neighbours(const IdentityKey& own_key, const PeerDirectory& peers, const Membership& membership,
             CapacityView& members, OuterLinks& outer);

  // Returns true if a site has come or gone since the last call.
  bool follow_peers(Instant now);

  CentreSide side_of(const SiteName& site) const { return outer_.knows(site) ? CentreSide::outer : CentreSide::inner; }
  const std::vector<KnownSite>& on(CentreSide side) const {
    return side == CentreSide::inner ? peers_.known() : peers_.outer();
  }
  CapacityView& capacity(CentreSide side) const { return side == CentreSide::inner ? members_ : outer_.capacity(); }
  // The sites of that side that are known, and whose release can deal with centres.
  std::vector<const CapacityView::Site*> partners(CentreSide side) const;
  // Null until the site was heard of.
  const SiteRecord* record_of(const SiteName& site) const;
  std::string region_of(const SiteName& site) const;
  const PeerDirectory& peers() const { return peers_; }
  LinkFacts link(const SiteName& site) const;
  // Whether a message would reach the site now, and an answer is to be expected.
  bool is_reached(const SiteName& site) const;
  // Whether what the site last said of its runs still holds.
  bool hears_of(const SiteName& site) const;

  CentreMark own_mark() const { return own_mark_; }
  // Whether a call or a pool that comes from `side` with these marks may go on through this centre.
  bool may_pass(CentreSide side, const std::vector<CentreMark>& centres) const;
  // For what `speaker` says to the other side.
  HiddenNames names_beside(const SiteName& speaker) const;

 private:
  CentreMark own_mark_;
  const PeerDirectory& peers_;
  const Membership& membership_;
  CapacityView& members_;
  OuterLinks& outer_;
  std::uint64_t peers_version_ = 0;
  std::array<HiddenNames::Names, 2> names_;  // by side
  std::set<CentreMark> marks_of_members_;
};

}  // namespace hansa

#include "protocol/centre/neighbours.hpp"

#include <algorithm>
#include <utility>

#include "protocol/centre/pseudonyms.hpp"

namespace hansa {

Neighbours::Neighbours(const IdentityKey& own_key, const PeerDirectory& peers, const Membership& membership,
                       CapacityView& members, OuterLinks& outer)
    : own_mark_(mark_of(own_key)), peers_(peers), membership_(membership), members_(members), outer_(outer) {}

// The names of former sites stay hidden, since their runs may still be told of.
bool Neighbours::follow_peers(Instant now) {
  if (std::exchange(peers_version_, peers_.version()) == peers_.version()) return false;
  outer_.set_peers(now, peers_.outer());
  for (const auto side : {CentreSide::inner, CentreSide::outer}) {
    for (const auto& peer : on(side)) names_.at(std::to_underlying(side)).insert(peer.site.value);
  }
  marks_of_members_.clear();
  for (const auto& member : peers_.known()) marks_of_members_.insert(mark_of(member.identity));
  return true;
}

std::vector<const CapacityView::Site*> Neighbours::partners(CentreSide side) const {
  std::vector<const CapacityView::Site*> sites;
  for (const auto& peer : on(side)) {
    const auto* site = capacity(side).find(peer.site);
    if (site != nullptr && std::ranges::contains(site->record.labels, through_centres_label)) sites.push_back(site);
  }
  return sites;
}

const SiteRecord* Neighbours::record_of(const SiteName& site) const {
  const auto* known = capacity(side_of(site)).find(site);
  return known != nullptr ? &known->record : nullptr;
}

std::string Neighbours::region_of(const SiteName& site) const {
  const auto* record = record_of(site);
  return record != nullptr ? record->region : "";
}

LinkFacts Neighbours::link(const SiteName& site) const {
  if (outer_.knows(site)) return outer_.facts(site);
  const auto* member = membership_.find(site);
  if (member == nullptr) return {};
  return {
      .state = member->state, .connected = membership_.reach(site) == Reach::own_link, .rtt = member->rtt.smoothed()};
}

bool Neighbours::is_reached(const SiteName& site) const {
  const auto facts = link(site);
  return facts.connected && facts.state == MemberState::alive;
}

bool Neighbours::hears_of(const SiteName& site) const {
  return outer_.knows(site) ? outer_.facts(site).state == MemberState::alive : membership_.hears_of(site);
}

// The centres of one federation are members of it, so their marks show that something has been there before.
bool Neighbours::may_pass(CentreSide side, const std::vector<CentreMark>& centres) const {
  const auto is_of_here = [&](CentreMark mark) {
    return mark == own_mark_ || (side == CentreSide::outer && marks_of_members_.contains(mark));
  };
  return centres.size() < centres_in_a_row_max && std::ranges::none_of(centres, is_of_here);
}

HiddenNames Neighbours::names_beside(const SiteName& speaker) const {
  return {names_.at(std::to_underlying(side_of(speaker))), region_of(speaker)};
}

}  // namespace hansa

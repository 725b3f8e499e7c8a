// Membership: news that crosses missing links.
//
// Gossip goes to random neighbours, and so often misses the one link that joins two regions. A digest that its site
// sends to all of its neighbours misses everybody else. So a site that learns something also sends it straight to those
// neighbours that lack a link to its source, unless the link graph gives that task to other sites.
#include "protocol/membership/membership.hpp"

namespace hansa {

void Membership::pass_across_gaps(const GossipKey& key, const SiteName& heard_from, Source source, Effects& out) {
  if (heard_from.empty()) return tell_directly(key, out);
  const bool knows_first_hand = key.kind != GossipKind::claim && has_link(key.site);
  const auto* near = find(knows_first_hand ? key.site : heard_from);
  if (near == nullptr || !near->record->value.unlinked) return;
  // The list is the peer's own, which may repeat a name.
  const std::set<SiteName> unlinked(near->record->value.unlinked->begin(), near->record->value.unlinked->end());
  for (const auto& site : unlinked) {
    const auto* target = find(site);
    if (target == nullptr || site == heard_from || site == key.site || reach(site) != Reach::own_link) continue;
    if (!graph().is_relay(*near, *target)) continue;
    out.send.push_back({site, GossipPush{.gossip = materialize({key}), .to_all = source == Source::told_to_all}});
  }
}

// This site's own news goes straight to each neighbour that lacks a link, since few others may be able to tell it.
void Membership::tell_directly(const GossipKey& key, Effects& out) {
  for (const auto& site : links_) {
    const auto* member = find(site);
    if (member == nullptr || !member->reachable() || !member->lacks_links()) continue;
    out.send.push_back({site, GossipPush{.gossip = materialize({key})}});
  }
}

// Whether a digest that is sent to each neighbour reaches all members. Neighbours pass it only across links that this
// site has announced as missing, and an older release passes nothing on.
bool Membership::can_tell_all() const {
  if (!running_ || own_record() == nullptr) return false;
  if (view_.reachable() == 0 || view_.reachable() > options_.direct_members_max) return false;
  bool has_gap = false;
  bool has_older_member = false;
  for (const auto& [site, member] : members()) {
    if (!member.reachable()) continue;
    has_older_member = has_older_member || !member.record->value.unlinked;
    if (has_link(site)) continue;
    if (!missing_links_.contains(site)) return false;
    has_gap = true;
  }
  return !has_gap || !has_older_member;
}

}  // namespace hansa

#include "protocol/membership/link_graph.hpp"

#include <algorithm>
#include <vector>

namespace hansa {
namespace {

bool lists_as_unlinked(const SiteRecord& record, const SiteName& site) {
  return record.unlinked && std::binary_search(record.unlinked->begin(), record.unlinked->end(), site);
}

}  // namespace

LinkGraph::LinkGraph(const SiteName& self, const View& view, const std::set<SiteName>& own_links)
    : self_(self), view_(view), own_links_(own_links) {}

bool LinkGraph::are_linked(const SiteRecord& a, const SiteRecord& b) const {
  return !lists_as_unlinked(a, b.site) && !lists_as_unlinked(b, a.site) && !neither_listens(a, b);
}

bool LinkGraph::neither_listens(const SiteRecord& a, const SiteRecord& b) const {
  return a.endpoints.empty() && b.endpoints.empty() && view_.anybody_listens();
}

// The search starts at the target, and ends at the first member to which this site has a link.
bool LinkGraph::leads_to(const Member& target) const {
  std::vector<const Member*> unseen;
  for (const auto& [site, member] : view_.members()) {
    if (member.reachable() && site != target.site()) unseen.push_back(&member);
  }
  std::vector<const Member*> found{&target};
  while (!found.empty()) {
    const auto* member = found.back();
    found.pop_back();
    if (own_links_.contains(member->site())) return true;
    const auto neighbours = std::partition(unseen.begin(), unseen.end(), [&](const Member* other) {
      return !are_linked(member->record->value, other->record->value);
    });
    found.insert(found.end(), neighbours, unseen.end());
    unseen.erase(neighbours, unseen.end());
  }
  return false;
}

// The relays are the first members that are linked to both, in the order of names from the target on. All sites come to
// the same choice without asking, and different targets have different relays. An older release passes nothing on.
bool LinkGraph::is_relay(const Member& source, const Member& target) const {
  const auto& members = view_.members();
  const auto after = [&](const SiteName& site) {
    const auto next = members.upper_bound(site);
    return next == members.end() ? members.begin() : next;
  };
  const auto first_behind_us = after(self_);
  std::size_t before_us = 0;
  for (auto each = after(target.site()); each != first_behind_us; each = after(each->first)) {
    const auto& record = each->second.record->value;
    const bool can_relay = each->second.state == MemberState::alive && record.unlinked && each->first != source.site();
    if (!can_relay || !are_linked(record, source.record->value) || !are_linked(record, target.record->value)) continue;
    if (++before_us == relays_for_a_gap) return false;
  }
  return true;
}

}  // namespace hansa

// Membership: this site's own links, the list of those that it lacks, and who stands in for a missing one.
#include "messages/links.hpp"
#include "protocol/membership/membership.hpp"

namespace hansa {

void Membership::link_made(const SiteName& site) {
  links_.insert(site);
  if (missing_links_.erase(site) > 0) events_.emplace_back(LinkChanged{.site = site, .is_missing = false});
}

void Membership::link_lost(const SiteName& site, Instant now) {
  lost_link_ = site;
  if (links_.erase(site) == 0) return;
  if (auto* member = view_.find(site)) member->link_lost_at = now;
}

Reach Membership::reach(const SiteName& site) const {
  const auto* member = find(site);
  if (member != nullptr && !member->reachable()) return Reach::none;
  if (has_link(site)) return Reach::own_link;
  return member == nullptr || isolated() ? Reach::none : Reach::through_others;
}

std::optional<Reason> Membership::missing_link(const SiteName& site) const {
  if (!missing_links_.contains(site) || reach(site) != Reach::through_others) return std::nullopt;
  const bool both_only_dial = neither_listens(*find(site));
  return Reason(both_only_dial ? ReasonCode::both_only_dial : ReasonCode::only_others_reach, {{"site", site.value}});
}

bool Membership::neither_listens(const Member& member) const {
  return own_record() != nullptr && graph().neither_listens(own_record()->value, member.record->value);
}

// A member stays on the list until there is a link, also while it is down, so that its restarts change no record.
void Membership::review_links(Instant now, Effects& out) {
  if (options_.assumes_all_links) return;
  if (links_.empty()) had_no_link_at_ = now;
  if (links_.size() < members().size()) note_missing_links(now);
  if (own_record() == nullptr || own_record()->value.unlinked == links_to_announce()) return;
  set_own_record(own_record()->value);
  // Neighbours pass news across gaps by this list, so none of them may miss it.
  for (const auto& site : links_) out.send.push_back({site, GossipPush{.gossip = {.records = {*own_.record()}}}});
}

void Membership::note_missing_links(Instant now) {
  for (const auto& [site, member] : members()) {
    if (member.state != MemberState::alive || links_.contains(site) || links_.empty()) continue;
    const auto since = std::max({member.appeared_at, member.link_lost_at.value_or(Instant{}), had_no_link_at_});
    const bool is_hopeless = !member.link_lost_at && neither_listens(member);
    if (!is_hopeless && now < since + options_.link_missing_after) continue;
    if (missing_links_.insert(site).second) events_.emplace_back(LinkChanged{.site = site, .is_missing = true});
  }
}

std::vector<SiteName> Membership::links_to_announce() const {
  const auto count = static_cast<std::ptrdiff_t>(std::min(missing_links_.size(), options_.unlinked_announced_max));
  return {missing_links_.begin(), std::next(missing_links_.begin(), count)};
}

// A member that is only reached through others is probed through a helper that has a link to it. Where none has, its
// own neighbours watch it, and this site believes them for as long as a chain of links leads there. Without such a
// chain it is probed like any other, which fails.
bool Membership::is_ours_to_probe(Instant now, const Member& member) const {
  if (has_link(member.site())) return true;
  // Until the others have announced their links to a newcomer, nobody knows who could help.
  const bool is_new = !member.link_lost_at && now < member.appeared_at + options_.link_missing_after * 3 / 2;
  if (is_new) return false;
  const auto can_help = [&](const auto& each) { return can_probe_for_us(each.second, member); };
  return std::ranges::any_of(members(), can_help) || !graph().leads_to(member);
}

bool Membership::can_probe_for_us(const Member& helper, const Member& target) const {
  return helper.state == MemberState::alive && helper.site() != target.site() && has_link(helper.site()) &&
         graph().are_linked(helper.record->value, target.record->value);
}

// If nobody has a link to the target, any neighbour is asked: its refusal shows that this site still hears others.
std::vector<SiteName> Membership::pick_helpers(const SiteName& site) {
  const auto* target = find(site);
  if (target == nullptr) return {};
  auto helpers =
      view_.pick(options_.helpers, rng_, [&](const Member& each) { return can_probe_for_us(each, *target); });
  if (!helpers.empty()) return helpers;
  return view_.pick(1, rng_, [&](const Member& each) {
    return each.state == MemberState::alive && each.site() != site && has_link(each.site());
  });
}

}  // namespace hansa

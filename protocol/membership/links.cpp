// Membership: members without a link to this site, as when both only dial out. Others probe them; they get no gossip.
#include "messages/links.hpp"
#include "protocol/membership/membership.hpp"

namespace hansa {

void Membership::link_made(const SiteName& site) {
  links_.insert(site);
}

void Membership::link_lost(const SiteName& site, Instant now) {
  lost_link_ = site;
  links_.erase(site);
  if (auto* member = view_.find(site)) member->link_lost_at = now;
}

Reach Membership::reach(const SiteName& site) const {
  const auto* member = find(site);
  if (member != nullptr && !member->reachable()) return Reach::none;
  if (links_.contains(site)) return Reach::own_link;
  return member == nullptr || isolated() ? Reach::none : Reach::through_others;
}

bool Membership::anybody_listens() const {
  return std::any_of(members().begin(), members().end(), [](const auto& each) { return !each.second.only_dials(); });
}

// Whether this site and `member` only dial out. False if no member announces an endpoint, as links are then configured.
bool Membership::neither_listens(const Member& member) const {
  return member.only_dials() && own_record() != nullptr && own_record()->value.endpoints.empty() && anybody_listens();
}

std::vector<SiteName> Membership::linkable_members() const {
  auto sites = reachable_members();
  std::erase_if(sites, [this](const SiteName& site) { return !links_.contains(site) && neither_listens(*find(site)); });
  return sites;
}

std::optional<Reason> Membership::missing_link(Instant now, const Member& member) const {
  constexpr auto redialled_within = std::chrono::seconds(30);
  if (member.state != MemberState::alive || has_link(member.site())) return std::nullopt;
  const ReasonValue site("site", member.site().value);
  const bool both_only_dial = neither_listens(member);
  if (both_only_dial && !member.link_lost_at) return Reason(ReasonCode::both_only_dial, {site});
  if (now < member.link_lost_at.value_or(member.since) + redialled_within) return std::nullopt;
  return Reason(both_only_dial ? ReasonCode::both_only_dial : ReasonCode::only_others_reach, {site});
}

// A helper needs a link to this site and to the target. A target that only dials out has links to sites that listen.
std::vector<SiteName> Membership::pick_helpers(const SiteName& target) {
  const auto can_be_asked = [&](const Member& member) {
    return member.state == MemberState::alive && member.site() != target && !missing_link(probe_->sent_at, member);
  };
  const auto listens = [&](const Member& member) { return !member.only_dials() && can_be_asked(member); };
  const auto* probed = view_.find(target);
  if (probed != nullptr && probed->only_dials() &&
      std::any_of(members().begin(), members().end(), [&](const auto& each) { return listens(each.second); }))
    return view_.pick(options_.helpers, rng_, listens);
  return view_.pick(options_.helpers, rng_, can_be_asked);
}

}  // namespace hansa

// The states of a member, and nobody else's business to change them:
//
//   alive ──accused──► suspect ──silent, and nobody refutes──► failed     alive, suspect, failed ──goodbye──► left
//     ▲                   │                          │                                               │
//     └───────────────────┴── a record under a higher incarnation (gossip_intake.cpp) ──┴────────────┘
#include "protocol/membership/membership.hpp"

namespace hansa {

// The probe carries the claim. A member that lives refutes it, which also sets right the accuser that can't reach it.
void Membership::check_rumour(Instant now, const Member& member, const SiteName& accuser, const SiteName& heard_from,
                              Effects& out) {
  const auto ends_at = now + health_.stretch(2 * patience_with(member));
  if (!rumours_.add({.site = member.site(), .heard_at = now, .ends_at = ends_at}, accuser, heard_from)) return;
  const MemberUpdate claim{member.site(), member.incarnation(), MemberState::suspect, accuser};
  out.send.push_back({member.site(), Probe{++sequence_, {.updates = {claim}}}});
}

// The suspicion counts from the rumour on, so that checking it delays no failure. This site is one more accuser.
void Membership::judge_rumours(Instant now, Effects& out) {
  for (const auto& rumour : rumours_.take_ended(now)) {
    auto& member = *view_.find(rumour.site);
    if (member.heard_at > rumour.heard_at || isolated()) continue;
    for (const auto& [accuser, heard_from] : rumour.accusers)
      suspect(rumour.heard_at, member, accuser, heard_from, out);
    suspect(now, member, self_, {}, out);
  }
}

void Membership::suspect(Instant now, Member& member, const SiteName& accuser, const SiteName& heard_from,
                         Effects& out) {
  const auto& site = member.site();
  if (member.state == MemberState::alive) {
    suspicions_.emplace(site, Suspicion(now, accuser, member_count(), options_));
    view_.set_state(member, MemberState::suspect, now);
    ++counters_.suspicions_total;
    announce(site, MemberState::suspect);
    tell_claim(member, accuser, heard_from, out);
  } else if (member.state == MemberState::suspect && suspicions_.at(site).confirm(accuser)) {
    tell_claim(member, accuser, heard_from, out);
  }
}

void Membership::fail(Instant now, Member& member, Effects& out) {
  if (!member.reachable()) return;
  suspicions_.erase(member.site());
  view_.set_state(member, MemberState::failed, now);
  ++counters_.failures_total;
  announce(member.site(), MemberState::failed);
  queue_.forget_claims(member.site());
  tell_claim(member, self_, {}, out);
}

void Membership::see_off(Instant now, Member& member, Effects& out) {
  if (member.state == MemberState::left) return;
  suspicions_.erase(member.site());
  view_.set_state(member, MemberState::left, now);
  announce(member.site(), MemberState::left);
  queue_.forget_claims(member.site());
  tell_claim(member, member.site(), member.site(), out);
}

void Membership::expire_suspicions(Instant now, Effects& out) {
  std::vector<SiteName> expired;
  for (const auto& [site, suspicion] : suspicions_) {
    if (now >= suspicion.deadline()) expired.push_back(site);
  }
  for (const auto& site : expired) {
    auto& member = *view_.find(site);
    if (member.heard_at > suspicions_.at(site).since()) {
      clear(now, member);
    } else {
      fail(now, member, out);
    }
  }
}

// It was heard since, whatever others say and though it did not refute them: its disk may be too full to.
void Membership::clear(Instant now, Member& member) {
  suspicions_.erase(member.site());
  view_.set_state(member, MemberState::alive, now);
  queue_.forget_claims(member.site());
  announce(member.site(), MemberState::alive);
}

// An isolated site suspects no one. If a suspicion was right, the others say so again once they are heard.
void Membership::drop_suspicions(Instant now) {
  while (!suspicions_.empty()) clear(now, *view_.find(SiteName(suspicions_.begin()->first)));
}

}  // namespace hansa

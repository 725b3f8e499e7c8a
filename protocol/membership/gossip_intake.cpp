// What is heard: records and digests are verified once each, claims accuse one incarnation of one member.
#include "protocol/membership/membership.hpp"
#include "protocol/membership/sizes.hpp"

namespace hansa {

void Membership::hear(const Now& now, const SiteName& from, const Gossip& gossip, Source source, Effects& out) {
  // Records first: the claims and digests beside them may speak of the incarnations that they bring.
  for (const auto& record : gossip.records) {
    if (!hear_record(now, from, record, source, out)) return;  // whoever forges one thing isn't read any further
  }
  for (const auto& digest : gossip.digests) {
    if (!hear_digest(now, from, digest, source, out)) return;
  }
  for (const auto& claim : gossip.updates) hear_claim(now, from, claim, source, out);
}

bool Membership::hear_record(const Now& now, const SiteName& from, const Shared<SignedRecord>& record, Source source,
                             Effects& out) {
  const auto& site = record->value.site;
  if (site == self_) {
    hear_own_record(now, from, *record, out);
    return true;
  }
  const auto heard = view_.learn(now.instant, record);
  if (heard.heard == Heard::forged) note_forgery(from);
  if (heard.heard == Heard::stale && from == site) remind(site, *record, out);
  if (heard.heard != Heard::news) return heard.heard != Heard::forged;

  // Whoever learns a member from a whole view is the last to know: its own telling would only repeat the others'.
  const bool old_news = heard.is_new && source == Source::summary;
  if (!old_news) queue_.tell({GossipKind::record, site, {}}, wire_bytes(*record), from);
  if (!old_news) pass_across_gaps({GossipKind::record, site, {}}, from, source, out);
  events_.emplace_back(RecordLearned{site, heard.store_changed, heard.previous_store});
  if (!heard.raised) return true;
  suspicions_.erase(site);
  rumours_.forget(site);
  // The probe may have left while its daemon was down, so its silence says nothing of this incarnation.
  if (probe_ && probe_->target == site) probe_->answered = true;
  queue_.forget_claims(site);
  if (heard.is_new) {
    if (const auto known = options_.known_round_trips.find(site); known != options_.known_round_trips.end())
      view_.find(site)->rtt.measured(known->second);
    round_.insert(site, rng_);
    search_soon(now.instant);
  }
  const bool was_gone = heard.state_before == MemberState::failed || heard.state_before == MemberState::left;
  if (heard.is_new || heard.state_before != MemberState::alive) {
    announce(site, MemberState::alive, heard.is_new);
  }
  if (was_gone) ask_push_pull(now.instant, site, out);  // it may come with the other half of a partition
  return true;
}

// A site that speaks under another store than the one it is known by, and not above it, has lost its store and does not
// know how far it had counted. Its own older record tells it.
void Membership::remind(const SiteName& site, const SignedRecord& record, Effects& out) {
  const auto* member = view_.find(site);
  if (!member || member->record->value.store == record.value.store) return;
  out.send.push_back({site, GossipPush{.gossip = {.records = {member->record}}}});
}

// It greets with less than is known of it under the same store, or after its goodbye: its journal is an older copy, and
// counts anew what was counted before. Its newest record, or the claim, makes it go on above. (A site that merely lost
// its connection greets with its first record, and finds nothing new in its last one.)
void Membership::remind_of_later_life(const SiteRecord& said, Effects& out) const {
  const auto* member = view_.find(said.site);
  if (!member || member->record->value.store != said.store) return;
  const auto& known = member->record->value;
  const bool is_current = known.incarnation == said.incarnation && known.version == said.version;
  const bool has_left = member->state == MemberState::left;
  if (is_current && !has_left) return;
  Gossip reminder{.records = {member->record}};
  if (has_left) reminder.updates.push_back({said.site, known.incarnation, MemberState::left, self_});
  out.send.push_back({said.site, GossipPush{.gossip = std::move(reminder)}});
}

bool Membership::hear_digest(const Now& now, const SiteName& from, const SignedDigest& digest, Source source,
                             Effects& out) {
  const auto& site = digest.value.site;
  if (site == self_) {
    hear_own_digest(now, from, digest, out);
    return true;
  }
  const auto* member = view_.find(site);
  const bool old_news = member && !member->digest && source == Source::summary;
  const auto heard = view_.learn(now.instant, digest);
  if (heard == Heard::forged) note_forgery(from);
  if (heard == Heard::news) {
    const GossipKey key{GossipKind::digest, site, {}};
    if (!old_news && source != Source::told_to_all) queue_.tell(key, wire_bytes(digest), from);
    if (!old_news) pass_across_gaps(key, from, source, out);
    events_.emplace_back(DigestLearned{site});
  }
  return heard != Heard::forged;
}

void Membership::hear_claim(const Now& now, const SiteName& from, const MemberUpdate& claim, Source source,
                            Effects& out) {
  if (claim.site == self_) {
    const bool against_us = claim.state != MemberState::alive && claim.incarnation == own_.incarnation();
    if (against_us && own_.spoken()) accused(now, from, out);
    return;
  }
  auto* member = view_.find(claim.site);
  // An older incarnation was refuted; a newer one isn't proven before its record comes.
  if (!member || claim.incarnation != member->incarnation()) return;
  const bool names_witness = claim.reporter == self_ || view_.knows(claim.reporter);
  const auto& accuser =
      names_witness && claim.reporter != claim.site && source != Source::summary ? claim.reporter : from;
  switch (claim.state) {
    case MemberState::alive:
      return;  // only a record proves that
    case MemberState::left:
      if (from == claim.site) return see_off(now.instant, *member, out);
      [[fallthrough]];
    case MemberState::suspect:
    case MemberState::failed:
      // Nobody is dead or gone by hearsay: it may be slander, or an old view. Each judges for itself.
      if (member->state == MemberState::alive && has_link(claim.site))
        return check_rumour(now.instant, *member, accuser, from, out);
      return suspect(now.instant, *member, accuser, from, out);
  }
}

void Membership::note_forgery(const SiteName& from) {
  ++counters_.bad_signatures_total;
  auto& count = bad_signatures_[from];
  if (++count < options_.bad_signatures_max) return;
  events_.emplace_back(PeerMisbehaved{from, count});
  count = 0;
}

void Membership::step(const Now& now, const SiteName& from, const Hello& hello, Effects& out) {
  if (!admit(now, from, out)) return;
  hear_record(now, from, hello.record, Source::news, out);
  remind_of_later_life(hello.record.value, out);
  ask_push_pull(now.instant, from, out);
}

}  // namespace hansa

// What the operator does, what is on disk, and what a change of statements changes.
#include "protocol/admission/admissions.hpp"

#include <algorithm>

#include "hansa/types/utf8.hpp"
#include "messages/federation.hpp"
#include "protocol/admission/documents.hpp"
#include "protocol/wire/codec.hpp"
#include "protocol/wire/versions.hpp"

namespace hansa {
namespace {

template <class Read>
void for_each(const std::map<std::string, std::string>& stored, std::string_view prefix, Read read) {
  for (auto at = stored.lower_bound(std::string(prefix)); at != stored.end(); ++at) {
    if (!at->first.starts_with(prefix)) return;
    read(at->first.substr(prefix.size()), at->second);
  }
}

bool is_out(StandingKind kind) {
  return kind != StandingKind::member;
}

}  // namespace

void Admissions::restore(const Now& now, const std::map<std::string, std::string>& stored) {
  for_each(stored, documents::bans, [&](const std::string& site, const std::string& bytes) {
    IdentityKey key;
    std::copy_n(bytes.begin(), std::min(bytes.size(), key.bytes.size()), key.bytes.begin());
    bans_[SiteName{site}] = key;
  });
  const auto found = stored.find(documents::charter);
  auto charter = found == stored.end() ? Result<Charter>(not_found("")) : decode<Charter>(found->second);
  if (!charter) return;
  book_.open(std::move(*charter));
  for_each(stored, documents::invitations, [&](const std::string&, const std::string& bytes) {
    if (auto invitation = decode<Invitation>(bytes)) invitations_[invitation->id] = std::move(*invitation);
  });
  std::vector<SignedStatement> waiting;
  for_each(stored, documents::statements, [&](const std::string&, const std::string& bytes) {
    if (auto read = decode<SignedStatement>(bytes)) waiting.push_back(std::move(*read));
  });
  // In the order of their names children may come before their sponsors.
  for (std::size_t before = waiting.size() + 1; waiting.size() < before;) {
    before = waiting.size();
    std::erase_if(waiting, [&](const auto& one) { return book_.take(now.wall, one) == Taken::news; });
  }
  for (auto& one : waiting) {
    const auto id = book_.id_of(one);
    postponed_[id] = {.statement = std::move(one), .since = now.instant};
  }
  standings_ = reckon(book_, options_, now.wall);
  find_early(now);
  for_each(stored, documents::expiries, [&](const std::string& name, const std::string& bytes) {
    witnessed_[std::string(documents::expiries) + name] = bytes;
  });
  find_doubted(now);
  changed_ = true;
  next_summary_at_ = now.instant + options_.summary_every;
  due_ = now.instant;  // a renewal may be due
}

// --- What the operator does ------------------------------------------------------------------------------------------

Status Admissions::create(const Now& now, const std::string& name, const StoreId& nonce, Effects& out) {
  if (book_.is_open()) {
    return refusal({ReasonCode::in_federation, {{"site", self_.site.value}, {"federation", book_.charter().name}}});
  }
  if (name.empty() || name.size() > 64) return usage_error(ReasonCode::federation_name_invalid);
  book_.open({.name = name,
              .founders = {{.site = self_.site, .identity = signatures_.identity()}},
              .nonce = nonce,
              .founded = now.wall});
  out.persist.emplace_back(PutDocument{documents::charter, encode(book_.charter())});
  next_summary_at_ = now.instant + options_.summary_every;
  learn_own(now,
            statement(now, AdmissionCertificate{.site = self_.site,
                                                .identity = signatures_.identity(),
                                                .transport = self_.transport,
                                                .region = self_.region,
                                                .sponsor = {.granted = true, .within = {}},
                                                .serial = 1,
                                                .expires = later(now.wall, options_.lifetime)}),
            out);
  return success();
}

Result<InvitationLine> Admissions::invite(const Now& now, const Invite& call, const InvitationId& id,
                                          const InvitationSecret& secret, Effects& out) {
  if (!is_member()) return refusal(ReasonCode::invite_needs_membership);
  const auto& right = own()->right;
  // Who may admit to one region means that one, unless another within it is named.
  const auto& region = call.region.empty() ? right.within : call.region;
  if (!right.granted) return refusal({ReasonCode::invite_not_granted, {{"site", self_.site.value}}});
  if (!within_region(region, right.within)) {
    return refusal({ReasonCode::invite_outside_region,
                    {{"site", self_.site.value}, {"region", region}, {"within", right.within}}});
  }
  auto sponsor = call.sponsor;
  if (sponsor.granted && sponsor.within.empty()) sponsor.within = right.within;
  if (sponsor.granted && !within_region(sponsor.within, right.within)) {
    return refusal({ReasonCode::grant_outside_region, {{"within", right.within}}});
  }
  if (call.endpoints.empty()) {
    return refusal(ReasonCode::invite_needs_listening);
  }
  std::erase_if(invitations_, [&](const auto& one) {
    const bool over = later(one.second.expires, options_.lifetime) < now.wall;
    if (over) out.persist.emplace_back(PutDocument{documents::named(documents::invitations, one.first), {}});
    return over;
  });
  if (invitations_.size() >= options_.invitations_max) return refusal(ReasonCode::invitations_limit);
  const auto secret_text = std::string(secret.bytes.begin(), secret.bytes.end());
  const Invitation made{.id = id,
                        .secret_hash = signatures_.hash(secret_text),
                        .site = call.site,
                        .region = region,
                        .sponsor = sponsor,
                        .expires = later(now.wall, call.valid),
                        .made = now.wall,
                        .used_by = {}};
  invitations_[id] = made;
  out.persist.emplace_back(PutDocument{documents::named(documents::invitations, id), encode(made)});
  return InvitationLine{.federation = book_.federation(),
                        .federation_name = book_.charter().name,
                        .sponsor = self_.site,
                        .sponsor_key = self_.transport,
                        .endpoints = call.endpoints,
                        .invitation = id,
                        .secret = secret,
                        .expires = made.expires};
}

Status Admissions::withdraw_invitation(const InvitationId& id, Effects& out) {
  if (invitations_.erase(id) == 0) return not_found(ReasonCode::invitation_not_found);
  out.persist.emplace_back(PutDocument{documents::named(documents::invitations, id), {}});
  return success();
}

Status Admissions::leave(const Now& now, Effects& out) {
  if (!book_.is_open()) return refusal({ReasonCode::no_federation, {{"site", self_.site.value}}});
  const auto gone =
      sign_statement(signatures_, statement(now, Departure{.subject = signatures_.identity(),
                                                           .kept = admissions_signed_by(signatures_.identity()),
                                                           .reason = "left"}));
  spread({gone}, {}, out);
  farewell_ = admitted();
  farewell_until_ = now.instant + options_.parting;
  clear(out);
  return success();
}

Status Admissions::ban(const Now& now, const SiteName& site, const std::optional<IdentityKey>& identity, Effects& out) {
  if (site == self_.site) return usage_error(ReasonCode::ban_of_itself);
  const auto* known = find(site);
  const auto key = known ? known->first : identity.value_or(IdentityKey{});
  if (key.is_zero()) return not_found({ReasonCode::ban_of_unknown_site, {{"site", site.value}}});
  bans_[site] = key;
  out.persist.emplace_back(
      PutDocument{std::string(documents::bans) + site.value, std::string(key.bytes.begin(), key.bytes.end())});
  changed_ = true;
  find_doubted(now);
  find_early(now);
  return success();
}

Status Admissions::lift_ban(const Now& now, const SiteName& site, Effects& out) {
  if (bans_.erase(site) == 0) return not_found({ReasonCode::site_not_banned, {{"site", site.value}}});
  out.persist.emplace_back(PutDocument{std::string(documents::bans) + site.value, {}});
  changed_ = true;
  find_doubted(now);
  return success();
}

Status Admissions::evict(const Now& now, const EvictSite& call, Effects& out, ProtocolVersion agreed) {
  const Reason what = call.withdraw ? ReasonCode::act_withdraw_admission : ReasonCode::act_vote_on_eviction;
  if (!is_member()) return refusal({ReasonCode::federation_members_only, {{"act", what}}});
  const auto key = subject(call.site, what);
  if (!key) return key.error();
  const auto& standing = standings_.at(*key);
  if (standing.kind != StandingKind::member) {
    return refusal({ReasonCode::no_longer_member, {{"site", call.site.value}, {"state", to_word(standing.kind)}}});
  }
  auto kept = admissions_signed_by(*key);
  if (!call.withdraw) {
    learn_own(
        now,
        statement(now, EvictionVote{.subject = *key,
                                    .subtree = call.subtree,
                                    .kept = std::move(kept),
                                    .reason = cut_to_bytes(call.reason, 200),
                                    .admission = agreed >= votes_name_admissions ? standing.admission : StatementId{}}),
        out);
    return success();
  }
  if (standing.sponsor != signatures_.identity()) {
    return refusal({ReasonCode::admitted_by_another, {{"site", call.site.value}, {"name", call.site.value}}});
  }
  learn_own(
      now,
      statement(now, Departure{.subject = *key, .kept = std::move(kept), .reason = cut_to_bytes(call.reason, 200)}),
      out);
  return success();
}

Status Admissions::name_sponsor(const Now& now, const SiteName& site, Effects& out) {
  const Reason what = ReasonCode::act_vote_on_sponsor;
  if (!is_member()) return refusal({ReasonCode::federation_members_only, {{"act", what}}});
  const auto* named = find(site);
  if (!named) return not_found({ReasonCode::act_on_unknown_site, {{"act", what}, {"site", site.value}}});
  const auto& standing = named->second;
  if (standing.kind != StandingKind::member)
    return refusal({ReasonCode::no_longer_member, {{"site", site.value}, {"state", to_word(standing.kind)}}});
  if (!standing.right.granted || !standing.right.within.empty())
    learn_own(now, statement(now, SponsorVote{standing.admission}), out);
  return success();
}

// --- What is known ---------------------------------------------------------------------------------------------------

const Standing* Admissions::own() const {
  const auto found = standings_.find(signatures_.identity());
  return found == standings_.end() ? nullptr : &found->second;
}

bool Admissions::is_member() const {
  return own() && own()->kind == StandingKind::member;
}

bool Admissions::is_banned(const SiteName& site, const IdentityKey& identity) const {
  const auto by_name = bans_.find(site);
  if (by_name != bans_.end()) return true;
  return std::any_of(bans_.begin(), bans_.end(), [&](const auto& ban) { return ban.second == identity; });
}

std::vector<AdmittedSite> Admissions::admitted() const {
  if (!book_.is_open()) return farewell_;
  std::vector<AdmittedSite> sites;
  if (!is_member() && !parting_.contains(signatures_.identity())) return sites;
  std::set<SiteName> named;
  const auto add = [&](const IdentityKey& key, const Standing& standing) {
    const auto& certificate = standing.certificate;
    if (key == signatures_.identity() || certificate.site == self_.site || is_banned(certificate.site, key)) return;
    if (named.insert(certificate.site).second) sites.push_back({certificate.site, key, certificate.transport});
  };
  for (const auto& [key, standing] : standings_) {
    if (standing.kind == StandingKind::member) add(key, standing);
  }
  for (const auto& [key, until] : parting_) {
    const auto found = standings_.find(key);
    if (found != standings_.end()) add(key, found->second);
  }
  return sites;
}

const std::pair<const IdentityKey, Standing>* Admissions::find(const SiteName& site) const {
  const std::pair<const IdentityKey, Standing>* found = nullptr;
  for (const auto& entry : standings_) {
    if (entry.second.certificate.site != site) continue;
    if (entry.second.kind == StandingKind::member) return &entry;
    if (!found || entry.second.since > found->second.since) found = &entry;
  }
  return found;
}

bool Admissions::is_key_taken(const TransportKey& key, const IdentityKey& by) const {
  if (key == self_.transport) return true;
  return std::any_of(standings_.begin(), standings_.end(), [&](const auto& entry) {
    return entry.first != by && entry.second.kind == StandingKind::member && entry.second.certificate.transport == key;
  });
}

Result<IdentityKey> Admissions::subject(const SiteName& site, const Reason& what) const {
  if (site == self_.site) return usage_error({ReasonCode::act_on_itself, {{"act", what}, {"site", site.value}}});
  const auto* entry = find(site);
  if (!entry) {
    return not_found({ReasonCode::act_on_unknown_site, {{"act", what}, {"site", site.value}}});
  }
  return entry->first;
}

Statement Admissions::statement(const Now& now, decltype(Statement::what) what) const {
  return {.federation = book_.federation(), .signer = {}, .at = now.wall, .what = std::move(what)};
}

std::vector<StatementId> Admissions::admissions_signed_by(const IdentityKey& key) const {
  return book_.signed_admissions(key);
}

// --- What a change of statements changes ----------------------------------------------------------------------------

void Admissions::learn_own(const Now& now, Statement made, Effects& out) {
  const auto signed_now = sign_statement(signatures_, std::move(made));
  std::optional<StatementId> gone;
  if (book_.take(now.wall, signed_now, &gone) != Taken::news) return;
  keep(book_.id_of(signed_now), signed_now, gone, out);
  reckon_anew(now, out);
  spread({signed_now}, {}, out);
}

void Admissions::keep(const StatementId& id, const SignedStatement& statement, const std::optional<StatementId>& gone,
                      Effects& out) const {
  if (gone) out.persist.emplace_back(PutDocument{documents::named(documents::statements, *gone), {}});
  out.persist.emplace_back(PutDocument{documents::named(documents::statements, id), encode(statement)});
}

void Admissions::reckon_anew(const Now& now, Effects& out) {
  if (!book_.is_open()) return;
  auto before = std::exchange(standings_, reckon(book_, options_, now.wall));
  note_changes(now, before, out);
  find_doubted(now);
  find_early(now);
  changed_ = true;
  schedule(now);
}

void Admissions::note_changes(const Now& now, const Standings& before, Effects& out) {
  for (const auto& [key, standing] : standings_) {
    const auto found = before.find(key);
    const auto kind_before = found == before.end() ? StandingKind::not_vouched : found->second.kind;
    if (kind_before == standing.kind) continue;
    const auto word = std::string(to_word(standing.kind));
    if (kind_before == StandingKind::member) parting_[key] = now.instant + options_.parting;
    if (standing.kind == StandingKind::expired) witness_expiry(now, standing, before, out);
    if (!is_out(standing.kind)) parting_.erase(key);
    out.events.push_back({.kind = is_out(standing.kind) ? "site_out" : "site_admitted",
                          .at = now.wall,
                          .job = {},
                          .site = standing.certificate.site,
                          .text = word});
  }
}

void Admissions::clear(Effects& out) {
  out.persist.emplace_back(PutDocument{documents::charter, {}});
  for (const auto& [id, held] : book_.statements()) {
    out.persist.emplace_back(PutDocument{documents::named(documents::statements, id), {}});
  }
  for (const auto& [id, held] : std::exchange(postponed_, {})) {
    out.persist.emplace_back(PutDocument{documents::named(documents::statements, id), {}});
  }
  for (const auto& [id, invitation] : invitations_) {
    out.persist.emplace_back(PutDocument{documents::named(documents::invitations, id), {}});
  }
  book_ = TrustBook(signatures_, options_);
  invitations_.clear();
  for (const auto& seen : std::exchange(witnessed_, {})) out.persist.emplace_back(PutDocument{seen.first, {}});
  doubted_.clear();
  early_.clear();
  standings_.clear();
  parting_.clear();
  due_.reset();
  changed_ = true;
}

}  // namespace hansa

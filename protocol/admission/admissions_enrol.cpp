// Enrolment: a stranger with an invitation becomes a member. Both sides of it.
//
// Whoever has not shown the secret of a live invitation is told nothing that depends on what is known here. A request
// is answered again in the same way when it comes again, because the answer may have been lost.
#include <algorithm>

#include "hansa/types/old_sentences.hpp"
#include "messages/federation.hpp"
#include "messages/joining.hpp"
#include "protocol/admission/admissions.hpp"
#include "protocol/admission/clock_offset.hpp"
#include "protocol/admission/documents.hpp"
#include "protocol/wire/codec.hpp"

namespace hansa {
namespace {

constexpr std::string_view enrolment_kind = "hansa/enrolment/1:";

bool too_far_apart(WallTime a, WallTime b, Duration skew) {
  return later(a, skew) < b || later(b, skew) < a;
}

Enrolled refused(const Reason& why) {
  Enrolled answer;
  answer.refusal = to_text(why);
  return answer;
}

}  // namespace

SignedEnrolment sign_enrolment(const Signatures& signatures, EnrolmentRequest request) {
  SignedEnrolment made{.value = std::move(request), .bytes = {}, .signature = {}};
  made.bytes = encode(made.value);
  made.signature = signatures.sign(enrolment_kind, made.bytes);
  return made;
}

// --- At the sponsor --------------------------------------------------------------------------------------------------

Enrolled Admissions::enrol(const Now& now, const SignedEnrolment& request, Effects& out) {
  if (const auto why = why_not(now, request)) return refused(*why);
  const auto& value = request.value;
  auto& invitation = invitations_.at(value.invitation);
  if (invitation.used_by.is_zero()) {
    std::uint64_t serial = 0;
    for (const auto& id : book_.signed_admissions(signatures_.identity())) {
      serial = std::max(serial, book_.certificate(id).serial);
    }
    invitation.used_by = value.identity;
    out.persist.emplace_back(
        PutDocument{documents::named(documents::invitations, value.invitation), encode(invitation)});
    learn_own(now,
              statement(now, AdmissionCertificate{.site = value.site,
                                                  .identity = value.identity,
                                                  .transport = value.transport,
                                                  .region = value.region,
                                                  .sponsor = invitation.sponsor,
                                                  .serial = serial + 1,
                                                  .expires = later(now.wall, options_.lifetime)}),
              out);
  }
  return welcome(now, value.identity);
}

std::optional<Reason> Admissions::why_not(const Now& now, const SignedEnrolment& request) const {
  const auto& value = request.value;
  if (!is_member() || value.federation != book_.federation()) {
    return Reason(ReasonCode::invitation_of_other_federation, {{"site", self_.site.value}});
  }
  if (auto why = why_not_invited(now, value)) return why;
  const auto& invitation = invitations_.at(value.invitation);
  if (!invitation.used_by.is_zero() && invitation.used_by != value.identity) {
    return Reason(ReasonCode::invitation_used, {{"site", self_.site.value}});
  }
  if (!signatures_.verify(enrolment_kind, request.bytes, request.signature, value.identity)) {
    return ReasonCode::enrolment_signature_wrong;
  }
  if (too_far_apart(now.wall, value.clock, options_.skew)) {
    const auto ahead = value.clock.unix_ms - now.wall.unix_ms;
    return Reason(ReasonCode::newcomer_clock_differs, {{"site", value.site.value},
                                                       {"offset", clock_offset(ahead)},
                                                       {"peer", self_.site.value},
                                                       {"limit", span_in_words(options_.skew.count() / 1000)}});
  }
  if (book_.has_sponsor_votes() && !value.reads_sponsor_votes)
    return Reason(ReasonCode::newcomer_too_old, {{"site", value.site.value}});
  return invitation.used_by.is_zero() ? why_not_named(value) : std::nullopt;
}

std::optional<Reason> Admissions::why_not_invited(const Now& now, const EnrolmentRequest& request) const {
  const auto found = invitations_.find(request.invitation);
  const auto hash = signatures_.hash(std::string(request.secret.bytes.begin(), request.secret.bytes.end()));
  if (found == invitations_.end() || found->second.secret_hash != hash) {
    return Reason(ReasonCode::invitation_unknown, {{"site", self_.site.value}});
  }
  const auto& invitation = found->second;
  if (invitation.used_by.is_zero() && invitation.expires < now.wall) {
    return Reason(ReasonCode::invitation_expired,
                  {{"age", span_in_words(now.wall.unix_ms - invitation.expires.unix_ms)}, {"site", self_.site.value}});
  }
  return std::nullopt;
}

std::optional<Reason> Admissions::why_not_named(const EnrolmentRequest& request) const {
  const auto& invitation = invitations_.at(request.invitation);
  const auto& name = request.site.value;
  if (request.site.empty()) return ReasonCode::newcomer_needs_name;
  if (!invitation.site.empty() && invitation.site != request.site) {
    return Reason(ReasonCode::invitation_for_other_site, {{"other", invitation.site.value}, {"site", name}});
  }
  if (!within_region(request.region, invitation.region)) {
    return Reason(ReasonCode::invitation_for_other_region,
                  {{"region", invitation.region}, {"site", name}, {"stated", "'" + request.region + "'"}});
  }
  if (is_banned(request.site, request.identity))
    return Reason(ReasonCode::newcomer_banned, {{"site", name}, {"peer", self_.site.value}});
  const auto* holder = find(request.site);
  const bool taken = holder && holder->second.kind == StandingKind::member && holder->first != request.identity;
  const auto reserved = reserved_.find(request.site);
  const bool configured = reserved != reserved_.end() && reserved->second != request.identity;
  if (taken || configured || request.site == self_.site) {
    return Reason(ReasonCode::newcomer_name_taken, {{"name", name}});
  }
  const auto known = standings_.find(request.identity);
  if (known != standings_.end() && known->second.kind == StandingKind::member) {
    return Reason(ReasonCode::newcomer_is_member, {{"name", name}, {"other", known->second.certificate.site.value}});
  }
  if (is_key_taken(request.transport, request.identity)) {
    return Reason(ReasonCode::newcomer_key_taken, {{"site", name}});
  }
  return std::nullopt;
}

Enrolled Admissions::welcome(const Now& now, const IdentityKey& newcomer) const {
  Enrolled answer;
  answer.charter = encode(book_.charter());
  auto needed = book_.admissions_of(newcomer);
  if (book_.has_sponsor_votes()) {  // to count them, it must know who the members were
    for (const auto& held : book_.statements()) needed.push_back(held.first);
  }
  answer.chain = book_.with_chain(needed);
  answer.sponsor = self_.site;
  answer.sponsor_key = self_.transport;
  answer.endpoints = self_.endpoints;
  answer.bulk_endpoints = self_.bulk_endpoints;
  answer.clock = now.wall;
  return answer;
}

// --- At the newcomer -------------------------------------------------------------------------------------------------

std::optional<Reason> Admissions::why_not_taken(const Now& now, const InvitationLine& line,
                                                const Enrolled& answer) const {
  if (!answer.refusal.empty()) return recognised(answer.refusal, joining_messages);
  if (FederationId{signatures_.hash(answer.charter).bytes} != line.federation) {
    return Reason(ReasonCode::charter_differs, {{"site", line.sponsor.value}});
  }
  if (too_far_apart(now.wall, answer.clock, options_.skew)) {
    const auto ahead = now.wall.unix_ms - answer.clock.unix_ms;
    return Reason(ReasonCode::own_clock_differs, {{"offset", clock_offset(ahead)}, {"site", line.sponsor.value}});
  }
  return std::nullopt;
}

Status Admissions::take(const Now& now, const InvitationLine& line, const Enrolled& answer, Effects& out) {
  if (book_.is_open()) {
    return refusal({ReasonCode::in_federation, {{"site", self_.site.value}, {"federation", book_.charter().name}}});
  }
  if (const auto why = why_not_taken(now, line, answer)) return refusal({ReasonCode::join_refused, {{"why", *why}}});
  auto charter = decode<Charter>(answer.charter);
  if (!charter) return corrupt({ReasonCode::charter_unreadable, {{"why", reason_of(charter.error())}}});

  TrustBook fresh(signatures_, options_);
  fresh.open(std::move(*charter));
  auto waiting = answer.chain;
  for (std::size_t before = waiting.size() + 1; waiting.size() < before;) {
    before = waiting.size();
    std::erase_if(waiting, [&](const auto& one) { return fresh.take(now.wall, one) == Taken::news; });
  }
  auto standings = reckon(fresh, options_, now.wall);
  const auto own_now = standings.find(signatures_.identity());
  if (own_now == standings.end() || own_now->second.kind != StandingKind::member) {
    return refusal({ReasonCode::join_chain_invalid, {{"site", line.sponsor.value}}});
  }
  if (own_now->second.certificate.site != self_.site) {
    return refusal({ReasonCode::join_certificate_of_another,
                    {{"other", own_now->second.certificate.site.value}, {"site", self_.site.value}}});
  }
  book_ = std::move(fresh);
  out.persist.emplace_back(PutDocument{documents::charter, answer.charter});
  for (const auto& [id, held] : book_.statements()) keep(id, held, std::nullopt, out);
  farewell_.clear();
  next_summary_at_ = now.instant + options_.summary_every;
  reckon_anew(now, out);
  return success();
}

}  // namespace hansa

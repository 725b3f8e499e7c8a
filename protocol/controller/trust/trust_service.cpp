#include "protocol/controller/trust/trust_service.hpp"

#include <algorithm>

#include "hansa/types/site_abilities.hpp"
#include "messages/access.hpp"
#include "messages/federation.hpp"
#include "messages/health.hpp"
#include "messages/link_causes.hpp"
#include "messages/requests.hpp"

namespace hansa {

std::optional<Error> TrustService::refuse(const Caller& caller, const TrustCall& call) const {
  const bool open = std::holds_alternative<ShowTrust>(call) || std::holds_alternative<Enrol>(call) ||
                    std::holds_alternative<CheckSite>(call);
  if (!open && !caller.is_operator)
    return refusal({ReasonCode::operators_only, {{"act", "change whom " + self_.value + " trusts"}}});
  if (!admissions_) return refusal(ReasonCode::federation_unavailable);
  return std::nullopt;
}

ApiReply TrustService::call(Now now, const TrustCall& call, Effects& out) {
  const auto carry_out = [&](const auto& content) {
    if constexpr (requires { act(now, content, out); }) {
      return act(now, content, out);
    } else {
      return ApiReply(internal_error(ReasonCode::call_not_handled));
    }
  };
  return std::visit(carry_out, call);
}

ApiReply TrustService::view_or_error(const Now& now, const Status& done) const {
  if (!done) return done.error();
  return ApiAnswer{view(now)};
}

ApiReply TrustService::act(Now now, const CreateFederation& call, Effects& out) {
  return view_or_error(now, admissions_->create(now, call.name, StoreId{ids_.draw()}, out));
}
ApiReply TrustService::act(Now now, const Invite& call, Effects& out) {
  InvitationSecret secret;
  for (std::size_t half = 0; half < 2; ++half) {
    const auto bits = ids_.draw();
    std::copy(bits.begin(), bits.end(), secret.bytes.begin() + static_cast<std::ptrdiff_t>(half * bits.size()));
  }
  auto line = admissions_->invite(now, call, InvitationId{ids_.draw()}, secret, out);
  if (!line) return line.error();
  return ApiAnswer{InvitationMade{.line = std::move(*line), .text = {}}};
}
ApiReply TrustService::act(Now now, const WithdrawInvitation& call, Effects& out) {
  return view_or_error(now, admissions_->withdraw_invitation(call.invitation, out));
}
ApiReply TrustService::act(Now now, const Enrol& call, Effects& out) {
  return ApiAnswer{admissions_->enrol(now, call.request, out)};
}
ApiReply TrustService::act(Now now, const TakeAdmission& call, Effects& out) {
  const auto taken = admissions_->take(now, call.line, call.answer, out);
  if (!taken) return taken.error();
  if (const auto* sponsor = admissions_->find(call.line.sponsor)) {
    peers_.put_address(call.line.sponsor,
                       {.identity = sponsor->first,
                        .key = call.answer.sponsor_key,
                        .instead_of = sponsor->second.certificate.transport,
                        .endpoints = call.answer.endpoints,
                        .bulk_endpoints = call.answer.bulk_endpoints},
                       out);
  }
  return ApiAnswer{view(now)};
}
ApiReply TrustService::act(Now now, const BanSite& call, Effects& out) {
  if (call.lift) return view_or_error(now, admissions_->lift_ban(now, call.site, out));
  std::optional<IdentityKey> identity;
  for (const auto& peer : peers_.configured()) {
    if (peer.site == call.site) identity = peer.identity;
  }
  return view_or_error(now, admissions_->ban(now, call.site, identity, out));
}
ApiReply TrustService::act(Now now, const EvictSite& call, Effects& out) {
  auto agreed = site_.version_of(self_);
  for (const auto& [key, standing] : admissions_->standings()) {
    const auto& member = standing.certificate.site;
    if (standing.kind == StandingKind::member && member != call.site)
      agreed = std::min(agreed, site_.version_of(member));
  }
  return view_or_error(now, admissions_->evict(now, call, out, agreed));
}
ApiReply TrustService::act(Now now, const NameSponsor& call, Effects& out) {
  std::string older;
  for (const auto& [key, standing] : admissions_->standings()) {
    const auto& member = standing.certificate.site;
    if (standing.kind == StandingKind::member && key != identity_ && !peers_.announces(member, sponsor_votes_label))
      older += (older.empty() ? "" : ", ") + member.value;
  }
  if (!older.empty() && lost_standing().empty())
    return refusal({ReasonCode::sponsor_vote_too_early, {{"sites", older}}});
  return view_or_error(now, admissions_->name_sponsor(now, call.site, out));
}
ApiReply TrustService::act(Now now, const ShowTrust&, Effects&) {
  return ApiAnswer{view(now)};
}
ApiReply TrustService::act(Now, const AnnounceTransportKey& call, Effects&) {
  peers_.set_own_key(call.key);
  site_.announce_key(call.key);
  return ApiAnswer{Acknowledged{}};
}

// The controller has checked that the site may leave, and has settled with its peers.
ApiReply TrustService::act(Now now, const LeaveFederation&, Effects& out) {
  const auto left = admissions_->leave(now, out);
  if (!left) return left.error();
  peers_.forget_addresses(out);
  return ApiAnswer{view(now)};
}

Reason TrustService::lost_standing() const {
  if (admissions_ == nullptr) return {};
  if (const auto* early = admissions_->early_own_certificate())
    return {ReasonCode::own_certificate_early, {{"from", format_utc_seconds(early->from)}}};
  const auto* own = admissions_->own();
  if (own == nullptr) return {};
  const ReasonValue federation("federation", admissions_->book().charter().name);
  switch (own->kind) {
    case StandingKind::member:
      if (own->certificate.site == self_) return {};
      return {ReasonCode::own_name_differs, {{"site", self_.value}, {"name", own->certificate.site.value}}};
    case StandingKind::name_taken:
      return {ReasonCode::own_name_taken, {{"site", self_.value}}};
    case StandingKind::expired:
      return {ReasonCode::own_certificate_expired, {federation, {"until", format_utc_seconds(own->expires)}}};
    default:
      return {ReasonCode::own_membership_ended, {federation, {"state", to_word(own->kind)}}};
  }
}

WallTime TrustService::membership_expires() const {
  const auto* own = admissions_ ? admissions_->own() : nullptr;
  return own ? own->expires : WallTime{};
}

std::optional<SiteProblem> TrustService::problem_of_members() const {
  if (!admissions_ || !admissions_->in_federation() || !lost_standing().empty()) return std::nullopt;
  std::size_t members = 0;
  std::vector<std::string> sponsors;
  for (const auto& [key, standing] : admissions_->standings()) {
    if (standing.kind != StandingKind::member) continue;
    ++members;
    if (standing.right.granted) sponsors.push_back(standing.certificate.site.value);
  }
  std::string doubted;
  for (const auto& one : admissions_->doubted()) doubted += (doubted.empty() ? "" : ", ") + one.site.value;
  if (members == 1 && !doubted.empty())
    return SiteProblem{.what = {ReasonCode::members_look_expired, {{"sites", doubted}}}};
  if (sponsors.empty()) return SiteProblem{.what = ReasonCode::no_sponsor, .is_warning = true};
  if (sponsors.size() > 1 || members == 1) return std::nullopt;
  return SiteProblem{.what = {ReasonCode::only_sponsor, {{"site", sponsors.front()}}}, .is_warning = true};
}

TrustView TrustService::view(const Now& now) const {
  TrustView view;
  view.standing = admissions_->own() ? std::string(to_word(admissions_->own()->kind)) : "in no federation";
  if (admissions_->early_own_certificate() != nullptr) view.standing = "not valid yet";
  if (admissions_->in_federation()) {
    view.federation_name = admissions_->book().charter().name;
    view.federation = admissions_->book().federation();
  }
  for (const auto& [id, invitation] : admissions_->invitations()) {
    if (invitation.used_by.is_zero() && invitation.expires > now.wall) view.invitations.push_back(invitation);
  }
  const auto& standings = admissions_->standings();
  for (const auto& [key, standing] : standings) {
    const auto sponsor = standings.find(standing.sponsor);
    view.sites.push_back({.site = standing.certificate.site,
                          .standing = std::string(to_word(standing.kind)),
                          .identity = key,
                          .sponsor = sponsor == standings.end() ? SiteName{} : sponsor->second.certificate.site,
                          .founder = admissions_->book().is_founder(key),
                          .self = key == identity_,
                          .banned = admissions_->is_banned(standing.certificate.site, key),
                          .right = standing.right,
                          .region = standing.certificate.region,
                          .since = standing.since,
                          .expires = standing.expires,
                          .votes_against = standing.votes,
                          .votes_needed = standing.votes_needed,
                          .sponsor_votes = standing.sponsor_votes,
                          .sponsor_votes_needed = standing.sponsor_votes_needed});
  }
  for (const auto& peer : peers_.configured()) {
    if (peer.site == self_) continue;
    TrustedSite site{.site = peer.site, .standing = "configured", .identity = peer.identity};
    site.banned = admissions_->is_banned(peer.site, peer.identity);
    view.sites.push_back(std::move(site));
  }
  for (auto& site : view.sites) {
    site.promises = reputation_.counts(now.instant, site.site);
    site.expected_delay = reputation_.expected_delay(now.instant, site.site);
  }
  return view;
}

}  // namespace hansa

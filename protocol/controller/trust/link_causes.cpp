#include "protocol/controller/trust/link_causes.hpp"

#include <algorithm>
#include <cstdlib>

#include "messages/link_causes.hpp"
#include "protocol/admission/clock_offset.hpp"

namespace hansa {
namespace {

// After a cut, the peer may refuse this site a little longer, because its own cut began later.
constexpr Duration cut_echoes_for = std::chrono::seconds(10);
// A greeting that was under way may still be read so long after a cut.
constexpr Duration cut_takes = std::chrono::seconds(1);
// A site with an unknown key that keeps dialling comes again within this time.
constexpr Duration unknown_key_remembered = std::chrono::seconds(30);

// Rounds to minutes, so that the delay of an answer does not turn one day into 23 hours.
Reason rounded_offset(std::int64_t ahead_ms) {
  constexpr std::int64_t minute_ms = 60'000;
  const auto rounded = (std::llabs(ahead_ms) + minute_ms / 2) / minute_ms * minute_ms;
  return clock_offset(ahead_ms > 0 ? rounded : -rounded);
}

}  // namespace

const char* step_of(const Reason& cause) {
  using namespace ReasonCode;
  const auto is_among = [&](std::initializer_list<ReasonId> codes) {
    return std::ranges::count(codes, cause.code) > 0;
  };
  if (is_among(
          {link_other_key, link_wrong_port, link_key_refused, link_key_unknown, link_put_off, link_other_identity}))
    return "key";
  if (is_among(
          {link_no_common_version, link_bad_frames, link_false_signatures, link_awaits_original, link_second_daemon}))
    return "protocol";
  if (is_among({link_other_name, link_known_by_other_name, own_name_differs, own_name_taken})) return "name";
  if (is_among({link_certificate_early, link_certificate_expired, own_certificate_early, own_certificate_expired,
                own_certificate_invalid_there, own_membership_ended}))
    return "certificate";
  return is_among({link_clock_differs, own_clock_wrong}) ? "clock" : "route";
}

// --- What happened ---------------------------------------------------------------------------------------------------

void LinkCauses::link(Now now, const SiteName& peer, bool up) {
  reports_.link(peer, up);
  outer_links_.erase(peer);
  if (up && peers_.is_outer(peer)) outer_links_.insert(peer);
  const auto found = failures_.find(peer);
  if (found == failures_.end()) return;
  auto& failure = found->second;
  failure.objection = {};
  if (up && (!failure.cut_until || now.instant - failure.at > cut_takes)) failure = {.count = failure.count};
}

void LinkCauses::failed(Now now, const SiteName& peer, Reason why, Duration cut_off_for) {
  auto& failure = peer.empty() ? of_unknown_key_ : failures_[peer];
  ++failure.count;
  const bool is_cut = cut_off_for > Duration{0};
  if (!is_cut && is_cut_off(now, peer)) return;
  failure = {.last = std::move(why), .at = now.instant, .count = failure.count};
  if (is_cut) failure.cut_until = now.instant + cut_off_for + cut_echoes_for;
}

Reason LinkCauses::objection_to(const SiteName& peer, const SiteRecord& record) const {
  const auto* identity = peers_.identity_of(peer);
  if (identity == nullptr) return {};
  if (auto lost = trust_.lost_standing(); lost.code == ReasonCode::own_name_differs && !is_configured(peer))
    return lost;
  if (record.site != peer) return {ReasonCode::link_other_name, {{"name", record.site.value}}};
  return record.identity == *identity ? Reason() : ReasonCode::link_other_identity;
}

bool LinkCauses::is_set_aside(const SiteName& peer) const {
  const auto found = failures_.find(peer);
  return found != failures_.end() && !found->second.objection.empty();
}

// --- One link --------------------------------------------------------------------------------------------------------

Reason LinkCauses::of(Now now, const SiteName& site) const {
  if (auto lost = trust_.lost_standing(); !lost.empty() && !is_configured(site)) return lost;
  const auto* peer = peers_.find(site);
  auto why = peer != nullptr ? of_peer(now, *peer) : of_certificate(site);
  if (why.code == ReasonCode::link_key_refused && !is_configured(site)) {
    if (auto deeper = own_certificate_there(now); !deeper.empty()) return deeper;
  }
  if (why.code == ReasonCode::link_clock_differs) {
    if (auto deeper = own(now); deeper.code == ReasonCode::own_clock_wrong) return deeper;
  }
  return with_names(std::move(why), site);
}

Reason LinkCauses::of_peer(Now now, const KnownSite& peer) const {
  if (is_linked(peer.site)) return of_linked(now, peer.site);
  const auto found = failures_.find(peer.site);
  const auto failure = found == failures_.end() ? Failure{} : found->second;
  if (!failure.objection.empty()) return failure.objection;
  const bool may_have_unknown_key = peer.address.endpoints.empty() && of_unknown_key_.count > 0 &&
                                    now.instant - of_unknown_key_.at < unknown_key_remembered &&
                                    is_configured(peer.site);
  return may_have_unknown_key && !is_cut_off(now, peer.site) ? of_unknown_key_.last : failure.last;
}

Reason LinkCauses::of_linked(Now now, const SiteName& peer) const {
  if (const auto name = reports_.other_name_at(peer); !name.empty())
    return {ReasonCode::link_known_by_other_name, {{"name", name.value}}};
  const auto ahead = reports_.ahead_ms(now, peer);
  return ahead ? Reason(ReasonCode::link_clock_differs, {{"offset", rounded_offset(*ahead)}}) : Reason();
}

// Of a site that may not connect, or only to show a renewal.
Reason LinkCauses::of_certificate(const SiteName& site) const {
  if (admissions_ == nullptr) return {};
  if (const auto early = admissions_->early_certificates().find(site);
      early != admissions_->early_certificates().end()) {
    return {ReasonCode::link_certificate_early,
            {{"from", format_utc_seconds(early->second.from)}, {"sponsor", early->second.sponsor.value}}};
  }
  const auto* member = admissions_->find(site);
  if (member == nullptr || !peers_.is_doubted(site)) return {};
  return {ReasonCode::link_certificate_expired, {{"until", format_utc_seconds(member->second.expires)}}};
}

// The layers that report a cause know neither name.
Reason LinkCauses::with_names(Reason why, const SiteName& site) const {
  if (why.empty()) return why;
  why.values.emplace_back("site", site.value);
  why.values.emplace_back("own", self_.value);
  return why;
}

bool LinkCauses::is_configured(const SiteName& site) const {
  return std::ranges::count(peers_.configured(), site, &KnownSite::site) > 0;
}

bool LinkCauses::is_cut_off(Now now, const SiteName& site) const {
  const auto found = failures_.find(site);
  return found != failures_.end() && now.instant < found->second.cut_until.value_or(now.instant);
}

bool LinkCauses::is_worth_dialling(Now now, const SiteName& site) const {
  const auto* peer = peers_.find(site);
  return peer != nullptr && !peer->address.endpoints.empty() && !is_linked(site) && !is_set_aside(site) &&
         !is_cut_off(now, site);
}

std::uint64_t LinkCauses::failure_count(const SiteName& site) const {
  const auto found = failures_.find(site);
  return found == failures_.end() ? 0 : found->second.count;
}

// --- All links -------------------------------------------------------------------------------------------------------

std::map<SiteName, Reason> LinkCauses::of_all(Now now) const {
  std::map<SiteName, Reason> causes;
  const auto own_cause = own(now).code;
  const auto add = [&](const SiteName& site) {
    if (auto why = of(now, site); !why.empty() && why.code != own_cause) causes[site] = std::move(why);
  };
  for (const auto* side : {&peers_.known(), &peers_.outer()}) {
    for (const auto& peer : *side) {
      if (!is_linked(peer.site) || !of_linked(now, peer.site).empty()) add(peer.site);
    }
  }
  if (admissions_ == nullptr) return causes;
  for (const auto& [site, certificate] : admissions_->early_certificates()) {
    if (site != self_) add(site);
  }
  for (const auto& one : admissions_->doubted()) {
    if (reports_.has_answered(one.site)) add(one.site);  // the others have probably gone for good
  }
  return causes;
}

Reason LinkCauses::own(Now now) const {
  if (auto lost = trust_.lost_standing(); !lost.empty()) return lost;
  if (auto why = own_certificate_there(now); !why.empty()) return why;
  if (const auto ahead = reports_.majority_ahead_ms(now))
    return {ReasonCode::own_clock_wrong, {{"offset", rounded_offset(-*ahead)}}};
  const auto refusing = members_that_refuse();
  const auto members = refusing == 0 ? 0 : admissions_->admitted().size();
  if (2 * refusing <= members) return {};
  return {ReasonCode::most_members_refuse, {{"count", refusing}, {"members", members}}};
}

// Members that refuse this site can't tell it their clocks, but a peer that has links to them can.
Reason LinkCauses::own_certificate_there(Now now) const {
  if (members_that_refuse() == 0) return {};
  const auto* standing = admissions_->own();
  auto ahead = reports_.hearsay_ahead_ms(now);
  if (!ahead) ahead = reports_.others_ahead_ms(now);
  if (standing == nullptr || !ahead) return {};
  const WallTime there{now.wall.unix_ms + *ahead};
  if (standing->since <= later(there, skew_) && there <= later(standing->expires, skew_)) return {};
  const auto sponsor = admissions_->standings().find(standing->sponsor);
  if (sponsor == admissions_->standings().end()) return {};
  return {ReasonCode::own_certificate_invalid_there,
          {{"from", format_utc_seconds(standing->since)},
           {"until", format_utc_seconds(standing->expires)},
           {"offset", rounded_offset(-*ahead)},
           {"sponsor", sponsor->second.certificate.site.value}}};
}

std::size_t LinkCauses::members_that_refuse() const {
  if (admissions_ == nullptr) return 0;
  return static_cast<std::size_t>(std::ranges::count_if(failures_, [this](const auto& entry) {
    return entry.second.last.code == ReasonCode::link_key_refused && peers_.find(entry.first) != nullptr &&
           !is_configured(entry.first);
  }));
}

}  // namespace hansa

#include "protocol/controller/trust/site_checks.hpp"

#include <cmath>
#include <cstdio>

#include "messages/notes.hpp"
#include "protocol/wire/versions.hpp"

namespace hansa {
namespace {

constexpr Duration answer_within = std::chrono::seconds(3);

SiteCheck broken(const SiteName& site, const char* link, const Reason& why) {
  SiteCheck check{
      .site = site, .failed = link, .text = to_text(Reason(ReasonCode::check_failed, {{"step", link}, {"why", why}}))};
  return check;
}

std::string in_seconds(Duration duration) {
  char text[32];
  std::snprintf(text, sizeof text, "%+.1f s", seconds(duration));
  return text;
}

}  // namespace

// The checks that need no answer from the other site. Returns the first failure; nothing if all pass.
std::optional<SiteCheck> SiteChecks::check_here(const SiteName& site) const {
  const auto& name = site.value;
  if (site == self_) return broken(site, "name", {ReasonCode::check_of_itself, {{"site", name}}});
  const auto* known = peers_.find(site);
  const auto* member = admissions_->find(site);
  if (admissions_->bans().contains(site))
    return broken(site, "name", {ReasonCode::check_banned, {{"site", name}, {"name", name}}});
  if (!known) {
    if (!member) return broken(site, "name", {ReasonCode::check_site_unknown, {{"site", name}}});
    return broken(site, "certificate",
                  {ReasonCode::check_certificate_invalid, {{"site", name}, {"state", to_word(member->second.kind)}}});
  }
  if (links_.contains(site) || (causes_ != nullptr && causes_->is_linked(site))) return std::nullopt;
  auto check = broken(site, "route", {ReasonCode::check_not_connected, {{"site", name}}});
  check.endpoints = known->address.endpoints;
  return check;
}

void SiteChecks::begin(Now now, Ticket ticket, const CheckSite& call, Effects& out) {
  if (!dial(now, ticket, call.site, out)) inquire(now, ticket, call.site, out);
}

void SiteChecks::inquire(Now now, Ticket ticket, const SiteName& site, Effects& out) {
  if (auto failed = check_here(site)) {
    conclude(now, ticket, std::move(*failed), out);
    return;
  }
  const auto number = ++last_number_;
  pending_[number] = {.ticket = ticket, .site = site, .sent_at = now.instant};
  out.send.push_back({site, Inquiry{.number = number}});
}

void SiteChecks::step(Now now, const SiteName& from, const Inquiry& m, Effects& out) const {
  InquiryAnswer answer{.number = m.number, .clock = now.wall, .protocol = {}, .federation = {}, .admitted = false};
  answer.protocol = spoken_versions;
  answer.padding = m.padding;
  if (admissions_ && admissions_->in_federation()) {
    answer.federation = admissions_->book().federation();
    const auto* asker = admissions_->find(from);
    answer.admitted = asker && asker->second.kind == StandingKind::member;
  }
  if (causes_ != nullptr) {
    answer.known_as = from;
    if (const auto ahead = causes_->reports().others_ahead_ms(now)) answer.other_clock = {now.wall.unix_ms + *ahead};
  }
  out.send.push_back({from, answer});
}

void SiteChecks::step(Now now, const SiteName& from, const InquiryAnswer& m, Effects& out) {
  const auto found = pending_.find(m.number);
  if (found == pending_.end() || found->second.site != from) return;
  const auto check = found->second;
  pending_.erase(found);
  answer(now, check, &m, out);
}

void SiteChecks::answer(Now now, const Pending& check, const InquiryAnswer* told, Effects& out) {
  auto result = told ? compare(now, check, *told)
                     : broken(check.site, "protocol", {ReasonCode::check_unanswered, {{"site", check.site.value}}});
  conclude(now, check.ticket, std::move(result), out);
}

void SiteChecks::conclude(Now now, Ticket ticket, SiteCheck so_far, Effects& out) {
  auto result = with_cause(now, std::move(so_far));
  if (packets_ != nullptr) return packets_->go_on(now, ticket, std::move(result), out);
  out.replies.push_back({ticket, ApiAnswer{std::move(result)}});
}

SiteCheck SiteChecks::compare(Now now, const Pending& check, const InquiryAnswer& answer) const {
  const auto& name = check.site.value;
  const auto& theirs = answer.protocol;
  if (theirs.newest < spoken_versions.oldest || theirs.oldest > spoken_versions.newest) {
    return broken(check.site, "protocol",
                  {ReasonCode::check_versions_differ,
                   {{"site", name},
                    {"oldest", theirs.oldest},
                    {"newest", theirs.newest},
                    {"own_oldest", spoken_versions.oldest},
                    {"own_newest", spoken_versions.newest}}});
  }
  const bool by_certificate = admissions_->in_federation() && admissions_->find(check.site) != nullptr;
  if (by_certificate && answer.federation != admissions_->book().federation()) {
    return broken(check.site, "certificate", {ReasonCode::check_left_federation, {{"site", name}}});
  }
  if (by_certificate && !answer.admitted) {
    return broken(check.site, "certificate", {ReasonCode::check_not_admitted, {{"site", name}}});
  }
  SiteCheck well{.site = check.site, .failed = {}, .text = {}};
  well.rtt = now.instant - check.sent_at;
  well.clock_ahead = std::chrono::milliseconds(answer.clock.unix_ms - now.wall.unix_ms) + well.rtt / 2;
  if (std::abs(seconds(well.clock_ahead)) > seconds(admissions_->options().skew)) {
    auto late = broken(check.site, "clock",
                       {ReasonCode::check_clock_differs, {{"site", name}, {"offset", in_seconds(well.clock_ahead)}}});
    late.clock_ahead = well.clock_ahead;
    return late;
  }
  if (closed_ports_ && closed_ports_->contains(check.site) && !closed_ports_->at(check.site).is_stalled)
    return without_files(check.site);
  char text[112];
  std::snprintf(text, sizeof text, "OK (name, route, key, protocol, certificate, clock%s; rtt %.1f ms, clock %s)",
                closed_ports_ ? ", files" : "", seconds(well.rtt) * 1000, in_seconds(well.clock_ahead).c_str());
  well.text = text;
  return well;
}

SiteCheck SiteChecks::without_files(const SiteName& site) const {
  const auto& port = closed_ports_->at(site);
  auto check = broken(site, "files", {ReasonCode::check_no_files, {{"site", site.value}}});
  if (port.site != site) {
    check.text =
        to_text(Reason(ReasonCode::check_own_port_closed, {{"finding", check.text}, {"endpoint", port.endpoint}}));
  } else if (port.endpoint.empty()) {
    check.text = to_text(Reason(ReasonCode::check_no_files_address, {{"finding", check.text}}));
  } else if (const auto* known = peers_.find(site)) {
    check.endpoints = known->address.bulk_endpoints;
  }
  return check;
}

void SiteChecks::tick(Now now, Effects& out) {
  follow_dialling(now, out);
  while (!pending_.empty() && pending_.begin()->second.sent_at + answer_within <= now.instant) {
    const auto check = pending_.begin()->second;
    pending_.erase(pending_.begin());
    answer(now, check, nullptr, out);
  }
}

std::optional<Instant> SiteChecks::deadline() const {
  std::optional<Instant> first;
  if (!pending_.empty()) first = pending_.begin()->second.sent_at + answer_within;
  for (const auto& each : dialling_) first = std::min(first.value_or(each.until), each.until);
  return first;
}

}  // namespace hansa

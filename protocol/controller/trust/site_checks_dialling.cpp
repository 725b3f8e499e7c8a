// SiteChecks: dials a site that has no link, and says why that fails.
#include <algorithm>

#include "messages/link_causes.hpp"
#include "messages/links.hpp"
#include "messages/notes.hpp"
#include "protocol/controller/trust/site_checks.hpp"

namespace hansa {
namespace {

// A little more than the usual time for a handshake, for each of the first endpoints.
constexpr Duration attempt_ends_within = std::chrono::seconds(6);
constexpr std::ptrdiff_t attempts_awaited_max = 3;
constexpr Duration files_connect_within = std::chrono::seconds(1);

}  // namespace

// The transport may be in a long pause, and its last failure may be out of date. Returns whether the check waits.
bool SiteChecks::dial(Now now, Ticket ticket, const SiteName& site, Effects& out) {
  if (causes_ == nullptr) return false;
  const bool lacks_files = closed_ports_ != nullptr && closed_ports_->contains(site);
  if (!lacks_files && !causes_->is_worth_dialling(now, site)) return false;
  const auto within = lacks_files ? files_connect_within
                                  : std::min(std::ssize(peers_.find(site)->address.endpoints), attempts_awaited_max) *
                                        attempt_ends_within;
  dialling_.push_back({.ticket = ticket,
                       .site = site,
                       .until = now.instant + within,
                       .failures_before = causes_->failure_count(site),
                       .is_for_files = lacks_files});
  out.redial.push_back(site);
  return true;
}

void SiteChecks::follow_dialling(Now now, Effects& out) {
  for (auto& each : std::exchange(dialling_, {})) {
    const bool has_ended = causes_->is_linked(each.site) || causes_->failure_count(each.site) != each.failures_before;
    if (now.instant >= each.until || (has_ended && !each.is_for_files))
      inquire(now, each.ticket, each.site, out);
    else
      dialling_.push_back(std::move(each));
  }
}

SiteCheck SiteChecks::with_cause(Now now, SiteCheck check) const {
  const auto& site = check.site;
  if (causes_ == nullptr || site == self_ || admissions_->bans().contains(site)) return check;
  auto cause = causes_->of(now, site);
  const auto* peer = peers_.find(site);
  if (const auto missing = membership_.missing_link(site); missing && missing->code == ReasonCode::both_only_dial)
    cause = *missing;
  if (cause.empty() && peer != nullptr && check.failed == "route" && peer->address.endpoints.empty())
    cause = {ReasonCode::link_not_dialled, {{"site", site.value}, {"own", self_.value}}};
  if (cause.empty()) return check;
  check.failed = step_of(cause);
  check.text = to_text(Reason(ReasonCode::check_failed, {{"step", check.failed}, {"why", cause}}));
  check.cause = std::move(cause);
  return check;
}

}  // namespace hansa

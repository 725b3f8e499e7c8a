#include "protocol/controller/api/site_health.hpp"

#include <algorithm>

#include "hansa/types/site_abilities.hpp"
#include "messages/guests.hpp"
#include "messages/health.hpp"
#include "messages/limits.hpp"
#include "messages/nodes.hpp"
#include "messages/pools.hpp"

namespace hansa {
namespace {

// Whether half of the period in which members renew a certificate has passed without a renewal.
bool is_renewal_late(WallTime now, WallTime expires, const AdmissionOptions& options) {
  const auto time_to_renew = seconds(options.lifetime) * (1 - options.renew_after);
  return expires.known() && static_cast<double>(expires.unix_ms - now.unix_ms) / 1000 < time_to_renew / 2;
}

WallTime wall_time_of(Now now, Instant at) {
  return {now.wall.unix_ms - std::chrono::duration_cast<std::chrono::milliseconds>(now.instant - at).count()};
}

const Outcome* outcome_in(const BackendEvent& event) {
  if (const auto* ended = std::get_if<RunEnded>(&event)) return &ended->outcome;
  const auto* found = std::get_if<RunFound>(&event);
  return found != nullptr ? &found->outcome : nullptr;
}

// Describes a streak of early job failures. Every user of the site can read the text, so it names no job and no user.
Reason reason_of_streak(const FailureStreak& streak) {
  const auto& [pool, node] = streak.place;
  if (pool.empty()) return {ReasonCode::jobs_fail_at_site, {{"users", streak.users}}};
  if (node.empty()) return {ReasonCode::jobs_fail_in_pool, {{"users", streak.users}, {"pool", pool}}};
  return {ReasonCode::jobs_fail_on_node, {{"users", streak.users}, {"pool", pool}, {"node", node}}};
}

void add_failure_streaks(const std::vector<FailureStreak>& streaks, std::vector<SiteProblem>& found) {
  const auto named = std::min<std::size_t>(streaks.size(), 5);
  for (std::size_t i = 0; i < named; ++i)
    found.push_back({.what = reason_of_streak(streaks[i]), .since = streaks[i].since});
  if (named < streaks.size())
    found.push_back({.what = {ReasonCode::jobs_fail_elsewhere, {{"count", streaks.size() - named}}}});
}

Reason reason_of_unpriced(const std::vector<std::string>& pools, bool are_closed) {
  std::string names;
  for (const auto& pool : pools) names.append(names.empty() ? "" : ", ").append(pool);
  return {are_closed ? ReasonCode::unpriced_pools_are_closed : ReasonCode::unpriced_pools_are_free, {{"pools", names}}};
}

Reason reason_of_lost(const SiteRecord& record) {
  Reason lost(ReasonCode::member_failed, {{"site", record.site.value}});
  if (const auto contact = contact_of(record); !contact.empty())
    lost.values.emplace_back("ask", Reason(ReasonCode::ask_its_operator, {{"contact", contact}}));
  return lost;
}

}  // namespace

void SiteHealth::hear(const BackendEvent& event) {
  const auto* outcome = outcome_in(event);
  if (outcome != nullptr && outcome->reason.coded->code == ReasonCode::memory_shortage)
    last_memory_shortage_ = std::max(last_memory_shortage_, outcome->ended);
}

std::vector<SiteProblem> SiteHealth::look(Now now, const std::vector<FailureStreak>& failures) {
  Problems found;
  look_at_site(found);
  add_failure_streaks(failures, found);
  look_at_memory(now, found);
  look_at_federation(now, found);
  look_at_members(now, found);
  if (options_.uses_hosts_without_sandbox) look_at_sandboxes(found);
  if (const auto problem = trust_.problem_of_members()) found.push_back(*problem);
  decltype(since_) still;
  for (auto& problem : found) {
    const auto key = std::pair(problem.what.code, to_text(problem.what));
    const auto seen = since_.find(key);
    if (!problem.since.known()) problem.since = seen == since_.end() ? now.wall : seen->second;
    still[key] = problem.since;
  }
  since_ = std::move(still);
  std::stable_partition(found.begin(), found.end(), [](const SiteProblem& problem) { return !problem.is_warning; });
  return found;
}

void SiteHealth::look_at_site(Problems& found) const {
  const auto& site = options_.site.value;
  if (!condition_.read_only.empty()) {
    found.push_back({.what = {ReasonCode::site_read_only, {{"site", site}, {"why", condition_.read_only}}}});
  } else if (!condition_.ready) {
    found.push_back({.what = {ReasonCode::site_not_ready, {{"site", site}}}});
  }
  if (condition_.disk_full) found.push_back({.what = {ReasonCode::site_disk_full, {{"site", site}}}});
  if (!condition_.degraded.empty()) found.push_back({.what = said(condition_.degraded)});
  if (!condition_.original.empty()) found.push_back({.what = condition_.original});
  if (!condition_.backend_problem.empty()) found.push_back({.what = said(condition_.backend_problem)});
  if (condition_.organisations_meet)
    found.push_back({.what = ReasonCode::organisations_share_account, .is_warning = true});
  if (const auto& pools = condition_.unpriced_pools; !pools.empty())
    found.push_back({.what = reason_of_unpriced(pools, options_.billing.prices_required), .is_warning = true});
  for (const auto& warning : condition_.backend_warnings) found.push_back({.what = warning, .is_warning = true});
  if (condition_.has_failed_trial() || condition_.awaits_trial()) found.push_back({.what = condition_.trial});
  if (condition_.trial.code == ReasonCode::trial_incomplete && condition_.backend_problem.empty())
    found.push_back({.what = condition_.trial, .is_warning = true});
}

// Warns for a day after a run was killed because the machine lacked memory. No event reports that memory is back.
void SiteHealth::look_at_memory(Now now, Problems& found) const {
  const std::chrono::milliseconds age(now.wall.unix_ms - last_memory_shortage_.unix_ms);
  if (last_memory_shortage_.known() && age < std::chrono::hours(24))
    found.push_back({.what = ReasonCode::jobs_lack_memory, .since = last_memory_shortage_, .is_warning = true});
}

void SiteHealth::look_at_federation(Now now, Problems& found) const {
  if (const auto lost = trust_.lost_standing(); !lost.empty()) {
    found.push_back({.what = lost});
  } else if (const auto expires = trust_.membership_expires(); is_renewal_late(now.wall, expires, options_.admission)) {
    found.push_back({.what = {ReasonCode::membership_expires, {{"at", format_utc_seconds(expires)}}}});
  }
  if (membership_.isolated()) found.push_back({.what = ReasonCode::no_site_reached});
}

void SiteHealth::look_at_sandboxes(Problems& found) const {
  std::string sites;
  const auto note = [&](const SiteName& site, const std::vector<std::string>& labels) {
    if (labels_meet(labels, {isolates_label}) && !labels_meet(labels, {sandbox_label}))
      sites.append(sites.empty() ? "" : ", ").append(site.value);
  };
  note(options_.site, options_.labels);
  for (const auto& [site, member] : membership_.members()) {
    if (member.state != MemberState::left) note(site, member.record->value.labels);
  }
  if (!sites.empty())
    found.push_back({.what = {ReasonCode::hosts_without_sandbox, {{"sites", sites}}}, .is_warning = true});
}

void SiteHealth::look_at_members(Now now, Problems& found) const {
  for (const auto& [peer, port] : condition_.closed_ports) {
    found.push_back({.what = problem_of(peer, port), .since = port.since});
  }
  for (const auto& [site, member] : membership_.members()) {
    if (auto why = membership_.missing_link(site)) found.push_back({.what = std::move(*why), .is_warning = true});
    if (member.state != MemberState::failed) continue;
    found.push_back(
        {.what = reason_of_lost(member.record->value), .since = wall_time_of(now, member.since), .is_warning = true});
  }
}

}  // namespace hansa

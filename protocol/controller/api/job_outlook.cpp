#include "protocol/controller/api/job_outlook.hpp"

#include <algorithm>
#include <set>

#include "messages/centres.hpp"
#include "messages/health.hpp"
#include "messages/links.hpp"
#include "messages/outlook.hpp"
#include "messages/services.hpp"
#include "protocol/controller/api/array_views.hpp"
#include "protocol/market/admission.hpp"
#include "protocol/market/home_system.hpp"

namespace hansa {
namespace {

WallTime wall_of(Now now, Instant at) {
  return {now.wall.unix_ms - std::chrono::duration_cast<std::chrono::milliseconds>(now.instant - at).count()};
}

Reason planned(const Maintenance& maintenance) {
  Reason reason(ReasonCode::next_maintenance_open, {{"from", format_utc_seconds(maintenance.from)}});
  if (!maintenance.until.known()) return reason;
  reason.code = ReasonCode::next_maintenance;
  reason.values.emplace_back("until", format_utc_seconds(maintenance.until));
  return reason;
}

// Names the first and last maintenance window in a job's way: they say why the job can't start now, and when it can.
Reason planned(const std::vector<Maintenance>& windows) {
  auto reason = windows.empty() ? Reason() : planned(windows.front());
  if (windows.size() > 1) reason.add(planned(windows.back()));
  return reason;
}

bool could_run(const SiteRecord& at, const JobRequest& request, const SiteName& self) {
  const SiteFacts facts{at.site, at.site == self, at.region, at.labels, at.pools, {}, at.datasets};
  return !why_not(request, facts) ||
         (request.system->exists() && !facts.is_self && !why_not(*in_home_system(request), facts));
}

}  // namespace

void JobOutlook::fill(Now now, const Origin::Job& job, JobView& view) const {
  const auto* delegated = std::get_if<Delegated>(&job.record.state);
  const bool ended = std::holds_alternative<Ended>(job.record.state);
  const bool silent = delegated && delegated->host != self_ && !membership_.hears_of(delegated->host);
  if (!ended) view.since = wall_of(now, silent ? silent_since(job, delegated->host) : job.since);
  if (const auto* awarding = std::get_if<Awarding>(&job.record.state)) {
    view.next = {ReasonCode::next_queued, {{"site", awarding->host.value}}};
  } else if (delegated) {
    view.next = of_delegated(now, job, *delegated);
  } else if (!ended) {
    view.next = of_pending(now, job);
    explain_missing_link(view);
  } else {
    view.next = of_ended(job.record);
  }
  if (!delegated && !ended) explain_sites_without_files(job, view);
  if (delegated && delegated->host == self_) explain_maintenance(now, job, view);
  explain_drained_sites(view);
  if (auto why = origin_.folder_problem(job.record.id); !why.empty() && view.state == "PENDING")
    view.next.add({ReasonCode::next_copy_again, {{"why", std::move(why)}}});
  const auto* awaited = awaited_host(job.record);
  explain_files(awaited ? *awaited : view.host, view);
  for (const auto& duty : job.record.duties) {  // earlier runs that were given up though they may be alive
    if (!duty.by_word) continue;
    view.next.add({ReasonCode::next_run_given_up, {{"epoch", duty.epoch.value}, {"site", duty.host.value}}});
  }
}

// Explains a job in this site's queue that cannot start because it would run into a maintenance window.
void JobOutlook::explain_maintenance(Now now, const Origin::Job& job, JobView& view) const {
  if (view.reason.code != ReasonCode::resources) return;
  const auto windows = windows_in_the_way(condition_.maintenance, now.wall, job.record.request->resources.time_limit);
  if (windows.empty()) return;
  view.reason = ReasonCode::maintenance;
  view.next = planned(windows);
  if (!windows.back().until.known()) view.expected_start = {};
}

// Names drained sites that could run the job. It reads the newest digests, since the last call for bids may be older.
void JobOutlook::explain_drained_sites(JobView& view) const {
  constexpr std::size_t named_max = 3;
  const auto code = view.reason.code;
  if (code != ReasonCode::resources && code != ReasonCode::bidding) return;
  if (!view.host.empty() && view.host != self_) return;
  std::size_t named = 0;
  for (const auto& [site, member] : membership_.members()) {
    if (!member.digest || !member.digest->value.draining || !member.reachable()) continue;
    if (!could_run(member.record->value, *view.request, self_)) continue;
    view.next.add({ReasonCode::next_site_drained, {{"site", site.value}}});
    if (++named == named_max) return;
  }
}

// Explains a job that fits only sites to which no files travel.
void JobOutlook::explain_sites_without_files(const Origin::Job& job, JobView& view) const {
  const auto code = view.reason.code;
  const bool seeks_host = code == ReasonCode::resources || code == ReasonCode::bidding ||
                          code == ReasonCode::returned || code == ReasonCode::taken_back ||
                          code == ReasonCode::award_unanswered || code == ReasonCode::host_suspect ||
                          std::holds_alternative<Awarding>(job.record.state);
  if (condition_.closed_ports.empty() || !seeks_host) return;
  const auto fits = [&](const SiteRecord& at) { return could_run(at, *view.request, self_); };
  if (const auto* own = membership_.own_record(); own == nullptr || fits(own->value)) return;
  const ClosedPort* closed = nullptr;
  for (const auto& [site, member] : membership_.members()) {
    if (!member.reachable() || !fits(member.record->value)) continue;
    const auto port = condition_.closed_ports.find(site);
    if (port == condition_.closed_ports.end()) return;
    closed = &port->second;
  }
  if (closed == nullptr) return;
  view.reason = reason_of(*closed);
  view.next = advice_on(*closed);
}

void JobOutlook::explain_files(const SiteName& other, JobView& view) const {
  const auto code = view.reason.code;
  const bool waits =
      code == ReasonCode::staging_in || code == ReasonCode::staging_out || code == ReasonCode::checkpoint;
  const auto port = condition_.closed_ports.find(other);
  if (!waits || port == condition_.closed_ports.end()) return;
  view.reason = reason_of(port->second);
  view.next = advice_on(port->second);
}

// A job that fits only sites without a link waits for that link. It does not wait for resources.
void JobOutlook::explain_missing_link(JobView& view) const {
  const auto code = view.reason.code;
  if (code != ReasonCode::resources && code != ReasonCode::bidding && code != ReasonCode::no_site_fits) return;
  const auto fits = [&](const SiteRecord& at) { return could_run(at, *view.request, self_); };
  if (const auto* own = membership_.own_record(); own == nullptr || fits(own->value)) return;
  std::optional<Reason> missing;
  for (const auto& [site, member] : membership_.members()) {
    const auto reach = membership_.reach(site);
    if (reach == Reach::none || !fits(member.record->value)) continue;
    if (reach == Reach::own_link) return;
    if (!missing) missing = membership_.missing_link(site);
  }
  if (!missing) return;
  view.reason = {ReasonCode::no_link, missing->values};
  view.next = std::move(*missing);
}

bool JobOutlook::waits_for_this_site(const JobView& view) const {
  const auto code = view.reason.code;
  if (code != ReasonCode::resources && code != ReasonCode::bidding && code != ReasonCode::no_site_fits) return false;
  if (!view.host.empty()) return view.host == self_;
  const auto& wishes = view.request->wishes;
  const auto names_this = [&](const auto& sites) {
    return std::find(sites.begin(), sites.end(), self_) != sites.end();
  };
  return !names_this(wishes.excluded) && (wishes.sites.empty() || names_this(wishes.sites));
}

void JobOutlook::explain_batch_system(const std::vector<Pool>& pools, JobView& view) const {
  if (view.reason.code == ReasonCode::batch_system && view.state == "PENDING")
    view.next.add({ReasonCode::next_batch_system, {{"site", view.host.value}, {"reason", view.reason.text("reason")}}});
  const bool is_starting_here = view.host == self_ && view.state == "CONFIGURING" && view.reason.empty();
  if (!condition_.backend_problem.empty() && (is_starting_here || waits_for_this_site(view))) {
    view.reason = ReasonCode::awaiting_backend;
    view.next.add({ReasonCode::next_backend_answers, {{"site", self_.value}}});
  }
  if (condition_.has_failed_trial() && waits_for_this_site(view))
    view.next.add({ReasonCode::next_trial_passes, {{"site", self_.value}}});
  const auto* own = condition_.draining && view.host.empty() ? membership_.own_record() : nullptr;
  if (own != nullptr && waits_for_this_site(view) && could_run(own->value, *view.request, self_))
    view.next.add({ReasonCode::next_resumed, {{"site", self_.value}}});
  const bool all_are_open = condition_.closed_pools.empty() && std::ranges::none_of(pools, &Pool::has_job_limits);
  if (all_are_open || !waits_for_this_site(view)) return;
  const auto& resources = view.request->resources;
  const auto closed = condition_.closed_pools.obstacle_to(resources, pools, home_pools(pools, resources));
  if (!closed) return;
  view.reason = {ReasonCode::batch_system, {{"reason", closed->why}}};
  view.next = {ReasonCode::next_pool_opens, {{"pool", closed->pool}, {"site", self_.value}}};
}

std::vector<Reason> JobOutlook::still_waits(const JobId& id) const {
  std::vector<Reason> obstacles;
  std::set<ReasonId> named;
  const auto& jobs = origin_.jobs();
  for (auto each = jobs.find(id); each != jobs.end(); ++each) {
    if (each->first != id && (id.task != JobId::no_task || !is_task_of(each->first, id))) break;
    for (const auto reason : origin_.waiting_reasons(each->first)) {
      if (named.insert(reason).second) obstacles.push_back(still_waits(each->second, reason));
    }
  }
  return obstacles;
}

Reason JobOutlook::still_waits(const Origin::Job& job, ReasonId reason) const {
  const auto name = format_job(self_, job.record.id);
  if (reason == ReasonCode::begin_time) return {ReasonCode::still_begin_time, {{"job", name}}};
  if (reason == ReasonCode::dependency) return {ReasonCode::still_dependency, {{"job", name}}};
  if (reason == ReasonCode::dependency_never_satisfied) return {ReasonCode::still_never, {{"job", name}}};
  auto next = after_obstacle(job, reason);
  if (next.code == ReasonCode::next_results) return {ReasonCode::still_results, next.values};
  return {ReasonCode::still_waits, {{"job", name}, {"next", next.empty() ? Reason(reason) : std::move(next)}}};
}

Reason JobOutlook::after_obstacle(const Origin::Job& job, ReasonId reason) const {
  if (reason == ReasonCode::held) return {ReasonCode::next_release, {{"job", format_job(self_, job.record.id)}}};
  if (reason == ReasonCode::not_in_backup)
    return {ReasonCode::next_not_in_backup, {{"job", format_job(self_, job.record.id)}}};
  if (reason == ReasonCode::restored || reason == ReasonCode::may_have_run) {
    const auto next = reason == ReasonCode::restored ? ReasonCode::next_restored : ReasonCode::next_may_have_run;
    return {next, {{"job", format_job(self_, job.record.id)}}};
  }
  if (const auto* host = awaited_host(job.record)) {
    return {reason == ReasonCode::checkpoint ? ReasonCode::next_checkpoint : ReasonCode::next_files_home,
            {{"site", host->value}, {"job", format_job(self_, job.record.id)}}};
  }
  if (reason == ReasonCode::dependency_results) {
    const auto other = origin_.lacking_results_for(job.record.id).value_or(job.record.id);
    return {ReasonCode::next_results, {{"other", format_job(self_, other)}, {"job", format_job(self_, job.record.id)}}};
  }
  if (reason == ReasonCode::workspace_in_use) {
    const auto other = origin_.workspace_holder_for(job.record.id).value_or(job.record.id);
    return {origin_.has_ended(other) ? ReasonCode::next_workspace_save : ReasonCode::next_workspace,
            {{"other", format_job(self_, other)}, {"job", format_job(self_, job.record.id)}}};
  }
  if (reason == ReasonCode::dependency) return ReasonCode::next_dependency;
  if (reason == ReasonCode::dependency_never_satisfied) return ReasonCode::next_never;
  if (reason == ReasonCode::begin_time) return ReasonCode::next_begin;
  return {};
}

Reason JobOutlook::of_pending(Now now, const Origin::Job& job) const {
  if (auto after = after_obstacle(job, origin_.waiting_reason(job.record.id)); !after.empty()) return after;
  if (const auto& waits = *job.record.reason.coded; waits.code == ReasonCode::better_hour)
    return {ReasonCode::next_better_hour, waits.values};
  if (const auto& service = job.record.request->home->options->service; !service.empty() && !job.record.array->empty())
    return {ReasonCode::next_replicas, {{"service", service}}};
  Reason next = job.record.array->empty() ? ReasonCode::next_soonest : ReasonCode::next_tasks;
  if (const auto& array = *job.record.array; !array.empty()) {
    next.add({ReasonCode::next_tasks_window, {{"most", origin_.array_window()}}});
    if (array.parallel_max > 0) next.add({ReasonCode::next_tasks_limit, {{"most", array.parallel_max}}});
  }
  const auto limit = job.record.request->resources.time_limit;
  next.add(planned(windows_in_the_way(condition_.maintenance, now.wall, limit)));
  return next;
}

Reason JobOutlook::of_delegated(Now now, const Origin::Job& job, const Delegated& delegated) const {
  const bool silent = delegated.host != self_ && !membership_.hears_of(delegated.host);
  if (membership_.missing_link(delegated.host)) {
    Reason next(ReasonCode::host_is_cut, {{"site", delegated.host.value}});
    next.add(of_silence(now, job, delegated.host));
    return next;
  }
  if (silent) return of_silence(now, job, delegated.host);
  if (delegated.host != self_ && is_silent(job.record, delegated.host)) {
    Reason next(ReasonCode::silent_behind_centre, {{"site", delegated.host.value}});
    if (origin_.lease_over_at(job.record.id) && !job.record.cancel_wished)
      next.add(of_silence(now, job, delegated.host));
    return next;
  }
  const auto with_host = [&](ReasonId code) { return Reason(code, {{"site", delegated.host.value}}); };
  if (job.record.cancel_wished) return with_host(ReasonCode::next_cancelled);
  if (delegated.wish == Wish::move) return with_host(ReasonCode::next_moves);
  if (promises_.overdue(now.instant, job.record.id)) return with_host(ReasonCode::next_overdue);
  if (delegated.wish == Wish::revoke) return with_host(ReasonCode::next_confirmed);
  return {};
}

// Explains a job whose results wait at a silent host.
Reason JobOutlook::of_ended(const JobRecord& job) const {
  const auto& ended = std::get<Ended>(job.state);
  if (ended.outputs_home || ended.host == self_ || !is_silent(job, ended.host)) return {};
  const bool is_behind_centre = membership_.hears_of(ended.host);
  return {is_behind_centre ? ReasonCode::silent_behind_centre : ReasonCode::next_results_if_heard,
          {{"site", ended.host.value}}};
}

Reason JobOutlook::of_silence(Now now, const Origin::Job& job, const SiteName& host) const {
  const auto over_at = origin_.lease_over_at(job.record.id);
  if (over_at && !job.record.cancel_wished) {
    return {ReasonCode::next_lease_over, {{"left_s", *over_at - now.instant}, {"site", host.value}}};
  }
  return {job.record.cancel_wished ? ReasonCode::next_cancelled_if_heard : ReasonCode::next_if_heard,
          {{"site", host.value}, {"job", format_job(self_, job.record.id)}}};
}

// Returns the time at which the host was last heard directly, or this daemon's start if it was not heard since.
Instant JobOutlook::silent_since(const Origin::Job& job, const SiteName& host) const {
  const auto* member = membership_.find(host);
  const auto heard = member ? std::max(member->heard_at, job.dealings->heard) : job.dealings->heard;
  return std::max(heard, condition_.started_at);
}

}  // namespace hansa

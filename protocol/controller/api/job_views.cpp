#include "protocol/controller/api/job_views.hpp"

#include "hansa/types/missing_results.hpp"
#include "hansa/types/site_abilities.hpp"
#include "messages/lending.hpp"
#include "messages/links.hpp"
#include "messages/outlook.hpp"
#include "protocol/controller/api/guest_runs.hpp"

namespace hansa {
namespace {

std::string_view state_word(RunPhase phase, const std::string& batch_reason) {
  if (phase == RunPhase::starting && !batch_reason.empty()) return "PENDING";
  switch (phase) {
    case RunPhase::queued:
      return "PENDING";
    case RunPhase::staging:
    case RunPhase::starting:
      return "CONFIGURING";
    case RunPhase::running:
      return "RUNNING";
    case RunPhase::stopping:
    case RunPhase::staging_out:
      return "COMPLETING";
  }
  return "PENDING";
}

Reason reason_for(RunPhase phase, const std::string& batch_reason) {
  if (!batch_reason.empty()) return {ReasonCode::batch_system, {{"reason", batch_reason}}};
  switch (phase) {
    case RunPhase::queued:
      return ReasonCode::resources;
    case RunPhase::staging:
      return ReasonCode::staging_in;
    case RunPhase::stopping:
      return ReasonCode::cancelling;
    case RunPhase::staging_out:
      return ReasonCode::staging_out;
    case RunPhase::starting:
    case RunPhase::running:
      break;
  }
  return ReasonCode::none;
}

Reason reason_of(const QueueFacts& facts) {
  if (facts.reclaims) return ReasonCode::awaits_reclaimed;
  if (facts.has_turn) return ReasonCode::queue_has_turn;
  if (facts.expected_run <= Duration{0}) return facts.gives_way ? ReasonCode::queue_gives_way : ReasonCode::none;
  Reason reason = facts.is_protected ? ReasonCode::queue_protected : ReasonCode::queue_by_arrival;
  if (facts.is_protected && facts.expected_run <= brief_run_max)
    reason = {ReasonCode::queue_brief, {{"run_s", facts.expected_run}}};
  if (facts.yields_for > Duration{0})
    reason = {facts.within_share ? ReasonCode::queue_within_share : ReasonCode::queue_short_first,
              {{"run_s", facts.expected_run}, {"yields_s", facts.yields_for}}};
  if (facts.gives_way) reason = ReasonCode::queue_gives_way;
  reason.add(facts.by_history ? ReasonCode::estimate_by_history : ReasonCode::estimate_by_limits);
  return reason;
}

void fill_from_progress(Now now, const Origin::Job& job, JobView& view) {
  const auto& progress = **job.dealings->progress;
  view.reason = reason_for(progress.phase, progress.batch_reason);
  view.where = progress.where;
  view.age = now.instant - job.dealings->progress_at;
  view.queue = reason_of(progress.queue);
  if (progress.expected_start > view.age && progress.expected_start < forever / 2)
    view.expected_start = {now.wall.unix_ms + (progress.expected_start - view.age) / std::chrono::milliseconds(1)};
  if (progress.phase == RunPhase::staging) view.staged_bytes = progress.staged_bytes;
  if (progress.phase != RunPhase::running) return;
  if (progress.notice_left > Duration{0})
    view.reason = {ReasonCode::leaves_after_notice,
                   {{"left_s", std::max(Duration{0}, progress.notice_left - view.age)}}};
  const auto since = progress.since + view.age;
  view.started = {now.wall.unix_ms - std::chrono::duration_cast<std::chrono::milliseconds>(since).count()};
}

// A run may hold more than it asked for: whole nodes, or more of them.
Shared<JobRequest> as_it_runs(const RunRecord& run) {
  auto request = without_home(run.request);
  const auto& held = *run.allocation;
  if (held.nodes.empty()) return request;
  auto& resources = request.edit().resources;
  resources.nodes = static_cast<std::uint32_t>(held.nodes.size());
  resources.per_node.cores = held.per_node.cores;
  resources.per_node.accelerators = held.per_node.accelerators;
  return request;
}

void fill_from_end(const RunRecord& run, JobView& view) {
  const auto& outcome = *run.outcome;
  view.state = to_word(outcome.state);
  view.reason = without_missing(outcome.reason);
  mark_missing(view.reason, outcome.missing);
  view.host_is_final = true;
  view.ended = outcome.ended;
  view.outputs_home = run.answered && !run.outputs_kept;
  view.outcome = outcome;
}

}  // namespace

Shared<JobRequest> without_home(Shared<JobRequest> request) {
  if (request->home != Shared<JobHome>()) request.edit().home = {};
  return request;
}

std::string_view JobViews::state_of(const Origin::Job& job) const {
  if (const auto* delegated = std::get_if<Delegated>(&job.record.state)) return state_of(job, *delegated);
  const auto* ended = std::get_if<Ended>(&job.record.state);
  if (!ended) return "PENDING";
  return ended->outputs_home ? to_word(ended->outcome->state) : "COMPLETING";
}

std::string_view JobViews::state_of(const Origin::Job& job, const Delegated& delegated) const {
  if (job.record.cancel_wished || origin_.ends_after_misses(job.record)) return "COMPLETING";
  if (delegated.host == self_) {
    const auto* run = host_.find(run_key(job.record));
    return run ? state_of(*run) : "PENDING";
  }
  if (outlook_.is_silent(job.record, delegated.host)) return "UNKNOWN";
  if (const auto& progress = job.dealings->progress) return state_word((*progress)->phase, (*progress)->batch_reason);
  return delegated.started ? "RUNNING" : "PENDING";
}

std::string_view JobViews::state_of(const Host::Run& run) const {
  return run.looked ? state_word(phase_of(run), host_.batch_reason(run)) : "UNKNOWN";
}

Reason JobViews::waiting_reason(const JobRecord& record) const {
  Reason reason = origin_.waiting_reason(record.id);
  if (const auto* array = reason.code == ReasonCode::held ? origin_.find(array_of(record.id)) : nullptr;
      array != nullptr && array->record.id != record.id && !array->record.earlier->missed->host.empty()) {
    reason.add(ReasonCode::held_for_misses);
    reason.add(remark_on_misses(*array->record.earlier->missed, format_job(self_, array->record.id)));
  }
  if (reason.code != ReasonCode::checkpoint) return reason;
  const auto& checkpoint = *record.checkpoint;
  reason.values = {{"site", checkpoint.host.value},
                   {"bytes_here", origin_.checkpoint_bytes_here(record.id)},
                   {"bytes", checkpoint.state.bytes}};
  return reason;
}

JobView JobViews::view(Now now, const Origin::Job& job) const {
  const auto& record = job.record;
  const auto& request = *record.request;
  JobView view{.id = record.id,
               .id_text = format_job(self_, record.id),
               .name = request.name,
               .user = request.user,
               .state = std::string(state_of(job)),
               .origin = self_,
               .resources = describe(request.resources),
               .time_limit = request.resources.time_limit,
               .epoch = record.epoch.value,
               .submitted = record.submitted,
               .array_tasks_waiting = static_cast<std::uint32_t>(record.array->tasks.size()),
               .array_waiting = format_array(*record.array),
               .checkpoint = record.checkpoint,
               .request = record.request};
  // A run may call the API, and its host must not learn this way which files exist here.
  if (host_of(record.state) == nullptr || record.earlier->missed->epoch != record.epoch)
    view.missed = record.earlier->missed;
  if (std::holds_alternative<Pending>(record.state)) {
    view.reason = waiting_reason(record);
    if (view.reason.empty() && !record.array->empty()) view.reason = ReasonCode::array_task_limit;
    if (view.reason.empty()) view.reason = record.reason.why();
    if (view.reason.empty()) view.reason = ReasonCode::bidding;
    view.reason.add(remark_on_misses(*view.missed, view.id_text));
  } else if (const auto* awarding = std::get_if<Awarding>(&record.state)) {
    view.reason = ReasonCode::bidding;
    view.host = awarding->host;
  } else if (const auto* delegated = std::get_if<Delegated>(&record.state)) {
    view_delegated(now, job, *delegated, view);
  } else {
    const auto& ended = std::get<Ended>(record.state);
    const auto& told = record.reason.empty() ? ended.outcome->reason : record.reason;
    const auto& missing = ended.outcome->missing;
    view.reason = ended.outputs_home ? without_missing(told) : ReasonCode::staging_out;
    mark_missing(view.reason, missing);
    if (ended.outputs_home) mark_conflicts(view.reason, ended.outcome->conflicts);
    view.host = ended.host;
    view.host_is_final = true;
    view.where = ended.outcome->where;
    view.started = ended.outcome->started;
    view.ended = ended.outcome->ended;
    view.outputs_home = ended.outputs_home;
    view.results_kept_until = origin_.results_kept_until(ended);
    if (auto* checkpoint = view.checkpoint.if_set()) checkpoint->copy = {};  // went with the job's end
    view.outcome = *ended.outcome;
  }
  if (const auto* host = request.home->folder_travels() && view.host != self_ ? membership_.find(view.host) : nullptr)
    view.host_cannot_merge = !labels_meet(host->record->value.labels, {merges_label});
  if (const auto* host = membership_.find(view.host); host != nullptr && has_centre_label(host->record->value.labels))
    view.region_behind = region_of_summed_pool(view.where);
  outlook_.fill(now, job, view);
  outlook_.explain_batch_system(planner_.pools(), view);
  return view;
}

void JobViews::view_delegated(Now now, const Origin::Job& job, const Delegated& delegated, JobView& view) const {
  view.host = delegated.host;
  view.host_is_final = delegated.started;
  const auto key = run_key(job.record);
  view.reason = delegated.started ? ReasonCode::none : ReasonCode::resources;
  if (delegated.host == self_) {
    const auto* run = host_.find(key);
    view.reason = run ? fill_from_run(now, *run, view) : ReasonCode::resources;
  } else {
    view.started = delegated.started_at;
    if (job.dealings->progress) fill_from_progress(now, job, view);
    if (outlook_.is_silent(job.record, delegated.host)) {
      const auto code =
          membership_.missing_link(delegated.host) ? ReasonId(ReasonCode::no_link) : ReasonCode::awaiting_host;
      view.reason = {code, {{"site", delegated.host.value}}};
    }
  }
  if (!job.record.cancel_wished) return;
  auto before = std::exchange(view.reason, ReasonCode::cancelling);
  if (before.code == ReasonCode::no_link) view.reason.add(std::move(before));
}

Reason JobViews::fill_from_run(Now now, const Host::Run& run, JobView& view) const {
  const auto& allocation = *run.record.allocation;
  view.where = allocation.pool;
  for (std::size_t i = 0; i < allocation.nodes.size(); ++i) {
    view.where += (i == 0 ? "[" : ",") + std::to_string(allocation.nodes[i].node);
  }
  if (!allocation.nodes.empty()) view.where += "]";
  view.started = run.record.outcome->started;
  view.queue = reason_of(planner_.facts_of(run.record.key));
  if (host_.is_queued(run)) {
    if (const auto at = planner_.expected_start(run.record.key, now.instant); at && *at < end_of_time) {
      const auto ahead = std::chrono::duration_cast<std::chrono::milliseconds>(*at - now.instant);
      view.expected_start = {now.wall.unix_ms + ahead.count()};
    }
  }
  if (const auto left = Host::notice_left(now, run); left && phase_of(run) == RunPhase::running)
    return {ReasonCode::leaves_after_notice, {{"left_s", *left}}};
  return run.looked ? reason_for(phase_of(run), host_.backend_remark(run)) : ReasonCode::awaiting_backend;
}

JobView JobViews::guest_view(Now now, const Host::Run& run) const {
  const auto shown = as_it_runs(run.record);
  const auto& request = *shown;
  JobView view{.id = run.record.key.job,
               .id_text = format_job(run.record.origin, run.record.key.job),
               .name = request.name,
               .user = request.user + "@" + run.record.origin.value,
               .origin = run.record.origin,
               .host = self_,
               .host_is_final = Host::occupies(run),
               .resources = describe(request.resources),
               .time_limit = request.resources.time_limit,
               .epoch = run.record.key.epoch.value,
               .submitted = run.record.accepted_at,
               .request = shown};
  view.state = state_of(run);
  view.reason = fill_from_run(now, run, view);
  if (has_ended_here(run.record)) fill_from_end(run.record, view);
  outlook_.explain_files(run.record.origin, view);
  return view;
}

}  // namespace hansa

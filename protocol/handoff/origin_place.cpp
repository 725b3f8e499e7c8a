// Origin: from Pending to a host and back.
#include "hansa/types/missing_results.hpp"
#include "protocol/handoff/origin.hpp"
#include "protocol/handoff/rules.hpp"

namespace hansa {

static void begin_epoch(Now now, OriginJob& job, JobState placed) {
  job.record.epoch = job.record.epoch.next();
  job.record.state = std::move(placed);
  job.record.reason = {};
  if (auto* checkpoint = job.record.checkpoint.if_set()) checkpoint->resumed = checkpoint->copy;
  job.since = now.instant;
  job.first_try();
  job.forget_progress();
}

void Origin::award(Now now, const JobId& id, const AwardTarget& target, Effects& out) {
  auto* job = find_own(id);
  if (!job || !is_placeable(id)) {
    out.send.push_back({target.host, Release{.bids = {target.bid}}});
    return;
  }
  begin_epoch(now, *job, Awarding{.host = target.host, .host_store = target.store, .bid = target.bid});
  check_folder(*job, out);
  commit(now, *job, out);
  send_award(*job, out);
}

std::optional<RunKey> Origin::delegate_to_self(Now now, const JobId& id, Effects& out) {
  auto* job = find_own(id);
  if (!job || !is_placeable(id)) return std::nullopt;
  begin_epoch(now, *job, Delegated{.host = self_, .host_store = store_, .bid = {}});
  commit(now, *job, out);
  announce(now, *job, "job_placed", "in its own site's queue", out);
  return RunKey{.job = id, .epoch = job->record.epoch};
}

void Origin::give_up(Now now, const JobId& id, const Reason& why, Effects& out) {
  auto* job = find_own(id);
  if (!job) return;
  const bool awarding = std::holds_alternative<Awarding>(job->record.state);
  const bool delegated = std::holds_alternative<Delegated>(job->record.state);
  if (!awarding && (!delegated || rule(Rule::delegated_is_kept))) return;
  add_duty(*job, out);
  to_pending(now, *job, why, out);
}

void Origin::move(Now now, const JobId& id, Effects& out) {
  auto* job = find_own(id);
  auto* delegated = job ? std::get_if<Delegated>(&job->record.state) : nullptr;
  if (delegated && delegated->wish == Wish::none && !delegated->started) ask_back(now, *job, Wish::move, out);
}

// Records the wish of a Delegated job, and sends Revoke to its host.
void Origin::ask_back(Now now, Job& job, Wish wish, Effects& out) {
  std::get<Delegated>(job.record.state).wish = wish;
  job.first_try();
  commit(now, job, out);
  send_revoke(job, out);
}

void Origin::set_reason(const JobId& id, const Reason& reason) {
  if (auto* job = find_own(id); job && is_pending(job->record)) {
    job->record.reason = reason;
  }
}

// The epoch is over, and its host may still have something of it. Sends Revoke for all of the job's duties.
void Origin::add_duty(Job& job, Effects& out, bool by_word) {
  auto& record = job.record;
  if (rule(Rule::given_up_is_cleaned_up) && host_of(record.state)) {
    if (const auto* awarding = std::get_if<Awarding>(&record.state))
      record.duties.push_back({record.epoch, awarding->host, awarding->host_store, awarding->bid});
    if (const auto* delegated = std::get_if<Delegated>(&record.state))
      record.duties.push_back({record.epoch, delegated->host, delegated->host_store, delegated->bid, by_word});
    job.first_try();
  }
  send_duties(job, out);
}

void Origin::end_duty(Now now, Job& job, const RunKey& run, const SiteName& from, Effects& out) {
  const auto is_answered = [&](const Duty& duty) { return duty.epoch == run.epoch && duty.host == from; };
  std::erase_if(job.record.duties, is_answered) > 0 ? commit(now, job, out) : arm(now, job);
}

void Origin::to_pending(Now now, Job& job, const Reason& reason, Effects& out) {
  job.record.state = Pending{};
  if (auto* earlier = job.record.earlier.if_set()) earlier->requeue_wished = false;
  job.record.reason = reason;
  miss_checks_.forget(job.record.id);
  job.forget_progress();
  job.since = now.instant;
  commit(now, job, out);
}

// A host knows only that the job was cancelled. The record has what this site's operator said to it.
static void add_operators_reason(const Reason& noted, Outcome& outcome) {
  if (noted.code != ReasonCode::cancelled_by_operator || outcome.reason.coded->code != ReasonCode::cancelled) return;
  auto why = noted;
  const auto plain = without_missing(outcome.reason);
  why.values.insert(why.values.end(), plain.values.begin(), plain.values.end());
  outcome.reason = std::move(why);
  add_missing(outcome, std::exchange(outcome.missing, {}));
}

void Origin::to_ended(Now now, Job& job, Outcome outcome, const SiteName& host, Effects& out) {
  check_end(job, host);
  const bool outputs_home = outcome.outputs.is_zero();
  outcome.conflicts = 0;  // not for a host to say
  add_operators_reason(*job.record.reason.coded, outcome);
  append_reason(outcome, remark_on_misses_of(job.record));
  Ended ended{.host = host, .outcome = std::move(outcome), .outputs_home = outputs_home};
  add_earlier_runs(job, ended, out);
  job.record.reason = ended.outcome->reason;
  job.record.state = std::move(ended);
  job.forget_progress();
  job.since = now.instant;
  end_checkpoint(job, out);
  arrivals_.erase(job.record.id);
  miss_checks_.forget(job.record.id);
  withheld_.erase(job.record.id);
  begins_.erase(job.record.id);
  commit(now, job, out);
  announce(now, job, "job_finished", std::string(to_word(std::get<Ended>(job.record.state).outcome->state)), out);
  start_changes_others(now, job);  // it may never have begun
  if (is_done(job.record)) ended_changes_others(job);
}

void Origin::to_failed(Now now, Job& job, const Reason& why, Effects& out) {
  to_ended(now, job, {.state = FinalState::failed, .reason = why, .ended = now.wall}, {}, out);
}

void drop_waiting_tasks(JobRecord& record) {
  if (record.array->empty()) return;
  const auto parallel_max = record.array->parallel_max;
  record.array = ArraySpec{.parallel_max = parallel_max > 0 ? parallel_max : std::uint32_t{array_tasks_max}};
}

void Origin::to_cancelled(Now now, Job& job, Effects& out) {
  const auto start_by = job.record.request->wishes.start_by;
  const bool is_overdue = start_by.known() && now.wall >= start_by && !job.record.cancel_wished;
  Reason reason = is_overdue ? ReasonCode::deadline_missed : ReasonCode::cancelled;
  if (!job.record.array->empty()) reason.values.emplace_back("tasks", job.record.array->tasks.size());
  drop_waiting_tasks(job.record);
  to_ended(now, job, Outcome{.state = FinalState::cancelled, .reason = reason, .ended = now.wall}, {}, out);
}

void Origin::back(Now now, Job& job, const Reason& reason, Effects& out) {
  note_lost_run(job);
  if (has_begun(job.record)) folders_.outdate(job.record);
  if (job.record.cancel_wished) {
    to_cancelled(now, job, out);
  } else {
    to_pending(now, job, reason, out);
  }
}

}  // namespace hansa

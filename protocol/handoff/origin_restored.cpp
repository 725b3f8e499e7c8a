// Origin: what follows when its own journal, or that of a host, is an older copy. A job of a restored journal may have
// run since the copy was made, and is withheld until RestoredJobs has found out.
#include <algorithm>

#include "protocol/handoff/origin.hpp"

namespace hansa {

void Origin::withhold(const JobId& id, ReasonId why) {
  auto& reason = withheld_[id];
  if (std::exchange(reason, why) != why) touch(id);
}

void Origin::let_go(const JobId& id) {
  if (withheld_.erase(id) > 0) wake(id);
}

void Origin::end_withheld(Now now, const JobId& id, const Outcome& outcome, Effects& out) {
  auto* job = find_own(id);
  if (!job) job = take_from_array(now, id, out);
  if (!job || !is_pending(job->record)) return;
  drop_waiting_tasks(job->record);
  to_ended(now, *job, outcome, {}, out);
}

Origin::Job* Origin::find_of(const RunKey& run) {
  if (auto* job = find_own(run.job)) return job;
  auto* job = find_own({.store = store_, .number = run.job.number, .task = run.job.task});
  return job && run_key(job->record, run.epoch) == run ? job : nullptr;
}

bool Origin::follow_former(Now now, const RunKey& run, const Delegated& where, Effects& out) {
  const JobId id{.store = store_, .number = run.job.number, .task = run.job.task};
  auto* job = find_own(id);
  if (!job) job = take_from_array(now, id, out);
  if (!job || !is_pending(job->record)) return false;
  auto& record = job->record;
  if (run.epoch < record.epoch || awaited_host(record) || !record.array->empty()) return false;
  auto& former = record.former.edit();
  former.store = run.job.store;
  record.epoch = former.epoch = run.epoch;
  record.state = where;
  record.held = false;
  record.reason = {};
  job->since = job->dealings.edit().last_grant = now.instant;
  withhold(id, ReasonCode::restored);
  commit(now, *job, out);
  if (where.started) start_changes_others(now, *job);
  return true;
}

void Origin::take_lost(Now now, JobRecord record, Effects& out) {
  const auto id = record.id;
  last_number_ = std::max(last_number_, id.number);
  auto& job = jobs_.put(std::move(record), now.instant);
  if (is_pending(job.record)) withhold(id, ReasonCode::restored);
  index(job);
  commit(now, job, out);
}

// A restored host asks whether a run may go on (H58). It may if it is the job's current epoch, or if the origin still
// waits for its results.
void Origin::confirm_anew(Now now, const SiteName& from, const Accepted& message, Effects& out) {
  auto* job = find_of(message.run);
  auto* delegated = job ? std::get_if<Delegated>(&job->record.state) : nullptr;
  const bool is_current = delegated && delegated->host == from && run_key(job->record) == message.run;
  if (!is_current && !outputs_are_wanted(job, message.run, from))
    return out.send_durable.push_back({from, Revoke{.run = message.run, .bid = {}}});
  if (is_current) {
    if (delegated->wish == Wish::move || only_doubts_host(job->record)) delegated->wish = Wish::none;
    delegated->host_store = message.spared_by;
    const bool is_news = !std::exchange(delegated->started, true);
    job->dealings.edit().heard = job->dealings.edit().last_grant = now.instant;
    commit(now, *job, out);
    if (is_news) announce(now, *job, "job_started", "", out);
    if (is_news) start_changes_others(now, *job);
  }
  out.send_durable.push_back({from, Confirm{.run = message.run, .number = message.number, .anew = true}});
}

// --- Numbers and epochs that peers know and this journal does not (H45) ----------------------------------------------

// The most job numbers and epochs to skip on a peer's report. No backup lags so far, but a peer could lie.
constexpr std::uint64_t numbers_skipped_max = 10'000'000;
constexpr std::uint64_t epochs_skipped_max = 1'000'000;

void Origin::run_seen(Now now, const SiteName& from, const RunKey& run, Effects& out) {
  if (run.job.store != store_) return;
  skip_numbers(now, from, run.job, out);
  skip_epochs(run, out);
}

void Origin::skip_numbers(Now now, const SiteName& from, const JobId& seen, Effects& out) {
  if (seen.number <= last_number_ || seen.number > restored_number_ + numbers_skipped_max) return;
  out.events.push_back({.kind = "journal_is_older",
                        .at = now.wall,
                        .job = format_job(self_, seen),
                        .site = from,
                        .text = "this site's journal ends at job " + std::to_string(last_number_) + ", and " +
                                from.value + " knows job " + std::to_string(seen.number) +
                                ": the journal is an older copy. New jobs get higher numbers; jobs between the two are "
                                "lost here"});
  last_number_ = seen.number;
  out.persist.emplace_back(PutFact{"job_number", last_number_});
}

// After a restore, a new job may get the number of a job that the backup lacks. It then skips the epochs that peers
// know, so that their runs are not confused. A job from the backup skips none: the peer's run is most likely its own.
void Origin::skip_epochs(const RunKey& seen, Effects& out) {
  auto* job = seen.job.number > restored_number_ ? find_own(seen.job) : nullptr;
  if (!job || !is_pending(job->record)) return;
  if (seen.epoch <= job->record.epoch || seen.epoch.value > epochs_skipped_max) return;
  job->record.epoch = seen.epoch;
  save(*job, out);
}

}  // namespace hansa

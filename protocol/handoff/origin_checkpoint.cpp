// Origin: what a job goes on from when its run is over before its time.
//
// While a run goes on, its host names each whole state of the checkpoint folder, and the origin copies it. The copy
// takes its place among the job's inputs in one commit with the record, so that whatever places the job again (a failed
// node, a lease, a user) goes on from it. A host that reports the end of a run names the last state too: the job is
// then Pending, and placed only when that state is here, or can't be had.
//
// Invariants: (1) only a whole state becomes an input; (2) a state that arrives late never replaces that of a later
// run; (3) OutputsAck leaves only when nothing of the run is wanted any more; (4) the epoch that wrote a state is over
// before another run goes on from it.
#include "protocol/handoff/origin.hpp"
#include "protocol/handoff/rules.hpp"

namespace hansa {

// --- While the run goes on ------------------------------------------------------------------------------------------

static bool runs_at(const JobRecord& record, const RunKey& run, const SiteName& host) {
  const auto* delegated = std::get_if<Delegated>(&record.state);
  return delegated && delegated->host == host && record.epoch == run.epoch;
}

static bool is_worth_copying(const JobRecord& record, const CheckpointState& state) {
  if (record.former->is_lost) return false;  // it has no next run
  return !record.request->checkpoint.empty() && state.exists() && state.list != record.checkpoint->copied &&
         !is_stopped_for_misses(record);
}

// If the run's misses are checked, the state is copied after the next check: a miss may have spoilt it (H65).
void Origin::hear_of_state(Now now, const Job& job, const CheckpointState& state, Effects& out) {
  if (miss_checks_.find(job.record.id) == nullptr) return copy_state(job, *host_of(job.record.state), state, out);
  if (is_worth_copying(job.record, state)) miss_checks_.hurry(now.instant, job.record.id);
}

// Keeps the host's word on why no copy succeeds, until a copy does. The job's user is told once for each run.
void Origin::hear_of_obstacle(Now now, Job& job, const CheckpointState& state, Effects& out) {
  const auto is_obstacle = [](const StatedReason& why) { return why.coded->code == ReasonCode::checkpoint_not_copied; };
  const auto& known = *job.record.checkpoint;
  const bool is_news =
      is_obstacle(state.problem) ? state.problem != known.problem : is_obstacle(known.problem) && state.exists();
  if (!is_news || job.record.request->checkpoint.empty()) return;
  auto& checkpoint = job.record.checkpoint.edit();
  checkpoint.problem = state.problem;
  if (is_obstacle(state.problem) && std::exchange(checkpoint.warned, job.record.epoch) != job.record.epoch)
    announce(now, job, "checkpoint_not_copied", "", out);
  save(job, out);
}

void Origin::copy_state(const Job& job, const SiteName& host, const CheckpointState& state, Effects& out) {
  const auto& record = job.record;
  if (!is_worth_copying(record, state)) return;
  out.staging.emplace_back(BringCheckpoint{.run = run_key(record),
                                           .host = host,
                                           .outputs = {},
                                           .folder = record.request->checkpoint,
                                           .payload = {},
                                           .state = state});
}

static void take_copy(OriginJob& job, const CheckpointHome& home, Effects& out) {
  auto& checkpoint = job.record.checkpoint.edit();
  auto& request = job.record.request.edit();
  if (!checkpoint.copy.exists()) checkpoint.submitted_bytes = request.bundle_bytes;
  request.bundle_bytes = home.bundle_bytes;
  checkpoint.copy = {
      .site = home.host, .epoch = home.run.epoch, .bytes = home.state.bytes, .written = home.state.written};
  checkpoint.copied = home.state.list;
  out.persist.emplace_back(PutJobPayload{job.record.id, *home.payload});
}

// --- When it is over ------------------------------------------------------------------------------------------------

// Before the job becomes Pending, in one commit with it. False: there is nothing to wait for.
bool Origin::await_checkpoint(Now now, Job& job, const Outcome& outcome, const SiteName& host, Effects& out) {
  if (job.record.request->checkpoint.empty() || !rule(Rule::last_checkpoint_is_awaited)) return false;
  const auto& left = *outcome.checkpoint;
  const bool is_among_outputs = !left.exists() && left.problem.empty() && !outcome.outputs.is_zero();
  auto& checkpoint = job.record.checkpoint.edit();
  checkpoint.problem = left.problem;
  if (!is_among_outputs && (!left.exists() || left.list == checkpoint.copied)) return false;
  checkpoint.epoch = job.record.epoch;
  checkpoint.host = host;
  checkpoint.outputs = is_among_outputs ? outcome.outputs : ContentHash{};
  checkpoint.state = left;
  if (is_among_outputs) checkpoint.state.written = outcome.ended;
  arrivals_.expect(now.instant, job.record.id, true);
  bring_checkpoint(job, out);
  return true;
}

// A run has one transfer at a time, and its files come first.
void Origin::bring_checkpoint(const Job& job, Effects& out) {
  if (job.record.earlier->awaited()) return;
  const auto& checkpoint = *job.record.checkpoint;
  out.staging.emplace_back(BringCheckpoint{.run = run_key(job.record, checkpoint.epoch),
                                           .host = checkpoint.host,
                                           .outputs = checkpoint.outputs,
                                           .folder = job.record.request->checkpoint,
                                           .payload = {},
                                           .state = checkpoint.state,
                                           .run_is_over = true});
}

// After a restart. The host is not heard of yet; this site itself always is.
void Origin::resume_waiting(Now now, const Job& job, Effects& out) {
  const auto& record = job.record;
  if (is_final(record)) return;
  if (record.earlier->awaited()) {
    pull_outputs(job, out);
  } else if (!record.earlier->host.empty()) {
    out.staging.emplace_back(DropJobFiles{.job = record.id, .outputs_only = true});
  }
  if (const auto* host = awaited_host(record)) arrivals_.expect(now.instant, record.id, *host == self_);
  if (record.checkpoint->awaited()) bring_checkpoint(job, out);
}

void Origin::step(Now now, const CheckpointProgress& event, Effects&) {
  auto* job = find_of(event.run);
  if (!job || job->record.checkpoint->epoch != event.run.epoch) return;
  const auto& record = job->record;
  // The state may come among the run's other files.
  const auto bytes = record.earlier->awaited() ? std::min(event.bytes, record.checkpoint->state.bytes) : event.bytes;
  if (arrivals_.note_bytes(now.instant, record.id, bytes)) arm(now, *job);
}

static void note_unusable(OriginJob& job, const Reason& why) {
  if (why.empty()) return;
  job.record.checkpoint.edit().problem = why;
  auto reason = job.record.reason.why();
  reason.add(quoting(ReasonCode::checkpoint_unusable, "why", why));
  job.record.reason = reason;
}

// Acknowledged even when nobody waits for it any more: its host may let go.
void Origin::step(Now now, const CheckpointHome& event, Effects& out) {
  auto* job = find_of(event.run);
  // The run's files are about to change the same inputs. The last state is asked for after them.
  if (job && awaits_files_of(job->record, event.run, event.host)) return;
  const bool running = job && runs_at(job->record, event.run, event.host);
  const bool awaited = job && awaits_checkpoint_of(job->record, event.run, event.host) && is_pending(job->record);
  const bool is_last = awaited && job->record.checkpoint->state.list == event.state.list;
  const bool has_all = is_last && job->record.earlier->missing.empty();
  if (!running && (has_all || !outputs_are_wanted(job, event.run, event.host))) {
    out.send_durable.push_back({event.host, OutputsAck{.run = event.run}});
  }
  if (!running && !awaited) return;
  if (event.payload) take_copy(*job, event, out);
  if (is_last) {
    auto& checkpoint = job->record.checkpoint.edit();
    if (!event.payload) note_unusable(*job, event.problem);
    checkpoint.stop_waiting();
    if (!awaited_host(job->record)) arrivals_.erase(job->record.id);
  }
  if (event.payload || is_last) save(*job, out);
  arm(now, *job);
  touch(job->record.id);
  if (!running || !job->dealings->progress) return;
  const auto& newest = *(*job->dealings->progress)->checkpoint;
  if (newest.list != event.state.list) hear_of_state(now, *job, newest, out);
}

// --- When it can't be had -------------------------------------------------------------------------------------------

// The run was given up, or its host has nothing of it: the job goes on from the copy, if there is one.
void Origin::note_lost_run(Job& job) {
  const auto* delegated = std::get_if<Delegated>(&job.record.state);
  if (!delegated || !delegated->started || job.record.request->checkpoint.empty()) return;
  auto& checkpoint = job.record.checkpoint.edit();
  const bool is_lost = !checkpoint.copy.exists();
  checkpoint.problem = is_lost ? Reason(ReasonCode::checkpoint_lost, {{"site", delegated->host.value}}) : Reason();
  note_lost_files(job, delegated->host);
}

void Origin::go_without_checkpoint(Now now, Job& job, Effects& out) {
  go_without_files(job, out);
  if (job.record.checkpoint->awaited()) {
    auto& checkpoint = job.record.checkpoint.edit();
    const Reason why(ReasonCode::checkpoint_lost, {{"site", checkpoint.host.value}});
    job.record.reason = why;
    checkpoint.problem = why;
    checkpoint.stop_waiting();
  }
  arrivals_.erase(job.record.id);
  commit(now, job, out);
}

// The patience for a host counts from when it fell silent.
void Origin::checkpoint_host_heard(Now now, const SiteName& host, bool reachable) {
  for (const auto& id : arrivals_.expected_from(jobs_, host)) awaited_host_heard(now, id, reachable);
}

void Origin::awaited_host_heard(Now now, const JobId& id, bool reachable) {
  if (arrivals_.note_host(now.instant, id, reachable)) arm(now, *find_own(id));
}

// --- When the job has ended -----------------------------------------------------------------------------------------

// Before the record is persisted as ended.
void Origin::end_checkpoint(Job& job, Effects& out) {
  auto& record = job.record;
  if (!record.request->hands_files_on() || record.epoch == Epoch{}) return;
  if (record.checkpoint->awaited()) {
    auto& checkpoint = record.checkpoint.edit();
    const auto run = run_key(record, checkpoint.epoch);
    checkpoint.stop_waiting();
    // Files of that run may still be on their way.
    if (!outputs_are_wanted(&job, run, checkpoint.host))
      out.send_durable.push_back({checkpoint.host, OutputsAck{.run = run}});
  }
  drop_checkpoint(job, out);
}

void Origin::drop_checkpoint(const Job& job, Effects& out) {
  out.staging.emplace_back(DropCheckpoint{.run = {.job = job.record.id, .epoch = job.record.epoch},
                                          .payload = {},
                                          .keeps_copy = ended_between_runs(job.record)});
}

}  // namespace hansa

// Host: a run's life here, between the planner's word and its end.
#include <utility>

#include "hansa/invariant.hpp"
#include "hansa/types/missing_results.hpp"
#include "hansa/types/reason.hpp"
#include "hansa/types/sessions/workspace.hpp"
#include "protocol/handoff/host.hpp"
#include "protocol/handoff/rules.hpp"
#include "protocol/handoff/run_start.hpp"

namespace hansa {

// Where it starts is stored first: a daemon that comes up after a crash knows from it that a wrapper may be under way,
// and on which units.
void Host::start(Now now, const RunKey& key, const Allocation& allocation, Effects& out) {
  auto* run = find_run(key);
  if (!run || !is_ready(*run, now.instant) || run->lacks_folder) {
    touch(key);  // whoever thought so looks again
    return;
  }
  run->start_issued = true;
  run->record.allocation = allocation;
  run->since = now.instant;
  if (rule(Rule::start_is_recorded)) save(*run, out);
  command_start(*run, out);
  arm(now, *run);
}

void Host::command_start(const Run& run, Effects& out) const {
  const auto& record = run.record;
  invariant(run.stored == RunState::confirmed || run.stored == RunState::started,
            "nothing starts that is not confirmed and on disk (1)", record.key.job);
  out.backend.emplace_back(StartRun{.run = record.key,
                                    .job_name = format_job(record.origin, record.key.job),
                                    .origin = record.origin,
                                    .request = record.request,
                                    .payload = {},
                                    .allocation = *record.allocation,
                                    .under_lease = leased(run) && record.origin != self_,
                                    .lease_until = record.lease_until,
                                    .loan = record.agreement->terms.loan,
                                    .agreement = record.agreement});
}

// A start that an earlier daemon decided is carried out again, as a stop is; whether it was before, nobody knows.
void Host::resume_start(Now now, Run& run, Effects& out) {
  if (lease_allows_start(run, now.instant)) return command_start(run, out);
  give_back(now, run.record.key, ReturnReason::lease_out, ReasonCode::lease_over_before_start, out);
}

void Host::to_started(Now now, Run& run, Effects& out) {
  if (run.record.state == RunState::started) return;
  run.record.state = RunState::started;
  // A start before its command shows a wrong clock, which must not shorten a least run.
  const auto began = began_at(run.record, now);
  run.since = began < run.since && run.record.agreement->terms.loan.exists() ? now.instant : began;
  run.tries = 0;
  commit(now, run, out);
  watch_checkpoint(run, out);
  say_progress(now, run, out);
  carry_out_cancel(now, run, out);
}

// Any run may end before its time: by a failed node, a lease, or its user.
void Host::watch_checkpoint(const Run& run, Effects& out) {
  const auto& folder = run.record.request->checkpoint;
  if (!folder.empty()) out.staging.emplace_back(WatchCheckpoint{.run = run.record.key, .folder = folder});
}

void Host::step(Now now, const CheckpointMade& event, Effects& out) {
  const auto* run = find_run(event.run);
  if (!run || run->record.state != RunState::started || run->collecting) return;
  auto& newest = checkpoints_[event.run];
  if (event.state.exists()) newest = event.state;
  newest.problem = event.state.problem;
  say_progress(now, *run, out);
}

void Host::step(Now now, const RunStarted& event, Effects& out) {
  auto* run = find_run(event.run);
  if (!run || run->record.stopping) return;
  if (run->record.state != RunState::accepted && run->record.state != RunState::confirmed) return;
  run->record.outcome.edit().started = event.at;
  to_started(now, *run, out);
}

void Host::step(Now now, const StartFailed& event, Effects& out) {
  auto* run = find_run(event.run);
  if (!run || run->claim != Claim::none) return;  // the claim's own answer decides
  if (run->record.state != RunState::accepted && run->record.state != RunState::confirmed) return;
  run->start_issued = false;
  if (is_cancelled(*run)) return cancel_unstarted(now, *run, out);
  run->record.return_reason = event.claim_lost ? ReturnReason::claim_lost : ReturnReason::start_failed;
  run->record.text = event.why;
  if (!event.claim_lost) {  // so that the site still knows after a restart when and where starts have failed
    run->record.outcome.edit().ended = now.wall;
    run->record.outcome.edit().where = event.where;
  }
  to_returned(now, *run, out);
}

// The end of a finished run is told once more when the host has deleted what it kept of the missing results. False when
// that is known.
static bool take_over_why(const MissingResults& told, Outcome& outcome) {
  auto missing = outcome.missing;
  if (told.named.empty()) return false;
  for (auto& each : missing.named) {
    if (each.why.coded->code != ReasonCode::file_not_made) each.why = told.named.front().why;
  }
  if (missing == outcome.missing) return false;
  replace_missing(outcome, missing);
  return true;
}

void Host::step(Now now, const RunEnded& event, Effects& out) {
  auto* run = find_run(event.run);
  if (!run || run->record.state == RunState::returned) return;
  if (run->record.unconfirmed) return unconfirmed_found(now, *run, false, out);
  if (run->record.state == RunState::finished) {
    if (event.outcome.missing.empty() || run->collecting) return;
    if (!take_over_why(event.outcome.missing, run->record.outcome.edit())) return;
    run->record.answered = false;
    run->tries = 0;
    save(*run, out);
    say_end(*run, out);
    arm(now, *run);
    return;
  }
  if (run->record.state == RunState::revoked || run->collecting) return;
  run->looked = true;
  if (event.by_lease) {
    run->record.outcome = event.outcome;
    return lease_ended(now, *run, out);
  }
  ended(now, *run, event.outcome, out);
}

// Its wrapper kept the promise that the lease is: the run is dead, and its origin may place the job again.
void Host::lease_ended(Now now, Run& run, Effects& out) {
  if (is_cancelled(run) && run.record.stopping) return ended(now, run, Outcome(*run.record.outcome), out);
  run.claim = Claim::none;
  run.start_issued = false;
  run.record.return_reason = ReturnReason::lease_out;
  run.record.text = ReasonCode::lease_over_here;
  to_returned(now, run, out);
}

// Whether its origin will place it again, to go on where it was.
static bool goes_on_elsewhere(const Host::Run& run) {
  return run.record.text.coded->code == ReasonCode::requeued || runs_again(*run.record.outcome, *run.record.request);
}

// Nothing of it is alive. What it leaves is collected before anything is said; a crash until then finds it ended again.
void Host::ended(Now now, Run& run, const Outcome& outcome, Effects& out) {
  if (run.collecting) return;
  run.claim = Claim::none;
  const bool stopped = run.record.stopping;
  run.record.outcome = after_notice(run, outcome);
  if (stopped) {
    auto& own = run.record.outcome.edit();
    own.state = FinalState::cancelled;
    own.reason = run.record.text;
  }
  run.record.state = RunState::started;
  run.start_issued = false;
  run.collecting = true;
  run.since = now.instant;
  checkpoints_.erase(run.record.key);
  const bool makes_datasets =
      run.record.outcome->state == FinalState::completed && !run.record.request->datasets->outputs.empty();
  out.staging.emplace_back(CollectOutputs{
      .run = run.record.key,
      .payload = {},
      .checkpoint = goes_on_elsewhere(run) ? run.record.request->checkpoint : "",
      .in_place = run.record.origin == self_ && run.record.request->home->in_place,
      .origin = makes_datasets ? run.record.origin : SiteName(),
      .completed = makes_datasets ? run.record.request : Shared<JobRequest>(),
      .has_workspace = workspace_in(run.record.request->volumes) != nullptr,
      .continued = run.record.outcome->state != FinalState::completed ? run.record.request : Shared<JobRequest>(),
      .failed_at = run.record.outcome->state == FinalState::failed ? run.record.outcome->ended : WallTime{}});
  arm(now, run);
  touch(run.record.key);
}

void Host::step(Now now, const OutputsCollected& event, Effects& out) {
  auto* run = find_run(event.run);
  if (!run || !run->collecting) return;
  run->collecting = false;
  auto& record = run->record;
  auto& outcome = record.outcome.edit();
  outcome.outputs = event.outputs;
  outcome.output_bytes = event.bytes;
  outcome.checkpoint = event.checkpoint;
  outcome.datasets = event.datasets;
  const bool is_first = record.state != RunState::finished;  // a restored origin may ask for them again
  if (is_first) append_reason(outcome, event.unmatched);
  if (is_first || outcome.missing.empty()) add_missing(outcome, event.missing);
  record.outputs_kept = true;
  record.stopping = false;
  record.state = RunState::finished;
  run->since = now.instant;
  run->tries = 0;
  commit(now, *run, out);
  say_end(*run, out);
}

void Host::step(Now now, const RunFound& event, Effects& out) {
  auto* run = find_run(event.run);
  if (!run || run->looked) return;
  if (run->record.unconfirmed) return unconfirmed_found(now, *run, event.state == FoundState::running, out);
  run->looked = true;
  touch(event.run);
  auto& record = run->record;
  const bool waiting = record.state == RunState::accepted || record.state == RunState::confirmed;
  switch (event.state) {
    case FoundState::ended:
      if (event.by_lease) {
        run->record.outcome = event.outcome;
        return lease_ended(now, *run, out);
      }
      return ended(now, *run, event.outcome, out);
    case FoundState::running:
      if (event.started.known()) record.outcome.edit().started = event.started;
      // A clock that was set since the restart must not shorten a least run.
      if (const auto began = began_at(record, now); began > run->since || !record.agreement->terms.loan.exists())
        run->since = began;
      if (record.stopping) out.backend.emplace_back(StopRun{.run = event.run, .reason = StopReason::cancelled});
      if (rule(Rule::notice_is_repeated)) command_notice(*run, out);
      waiting ? to_started(now, *run, out) : watch_checkpoint(*run, out);
      if (record.spared) say_progress(now, *run, out);
      carry_out_cancel(now, *run, out);
      break;
    case FoundState::claimed:
      if (waiting && is_cancelled(*run)) return cancel_unstarted(now, *run, out);
      // Our own claim of an earlier life: it never starts. If a revoke asked for it, that comes again.
      if (waiting) {
        record.return_reason = ReturnReason::claim_lost;
        to_returned(now, *run, out);
      }
      break;
    case FoundState::never_started:
      if (waiting && is_cancelled(*run)) return carry_out_cancel(now, *run, out);
      if (end_if_forgotten(now, *run, out)) return;
      if (record.state == RunState::accepted) say_accepted(now, *run, out);
      if (run->start_issued && rule(Rule::decided_starts_are_resumed)) resume_start(now, *run, out);
      if (waiting && !run->inputs_ready) fetch_inputs(*run, out);
      break;
  }
  const bool lost = !waiting && record.state == RunState::started && event.state != FoundState::running;
  if (lost) {
    ended(now, *run,
          Outcome{.state = FinalState::node_fail,
                  .reason = ReasonCode::result_lost,
                  .started = record.outcome->started,
                  .ended = now.wall},
          out);
    return;
  }
  if (leased(*run) && record.lease_until > now.instant) renewals_.set_sooner(record.origin, now.instant);
  arm(now, *run);
}

void Host::step(Now now, const InputsReady& event, Effects& out) {
  auto* run = find_run(event.run);
  if (!run || (run->inputs_ready && !run->lacks_folder) || !waits(*run)) return;
  run->lacks_folder = !event.has_folder;
  if (run->inputs_ready) return touch(event.run);
  run->inputs_ready = true;
  run->since = now.instant;
  say_progress(now, *run, out);
  touch(event.run);
}

void Host::step(Now now, const InputsFailed& event, Effects& out) {
  auto* run = event.fails_job ? find_run(event.run) : nullptr;
  if (run && run->looked && waits(*run)) {
    if (run->record.state == RunState::accepted) {  // only a confirmed run can end; Confirm takes this up
      run->record.return_reason = ReturnReason::staging_failed;
      run->record.text = event.why;
      return;
    }
    const Outcome outcome{
        .state = FinalState::failed, .exit = {.code = 1}, .reason = event.why, .started = now.wall, .ended = now.wall};
    return ended(now, *run, outcome, out);
  }
  give_back(now, event.run, ReturnReason::staging_failed, event.why, out);
}

void Host::step(Now now, const InputsProgress& event, Effects& out) {
  auto* run = find_run(event.run);
  if (!run || run->inputs_ready) return;
  run->staged_bytes = event.bytes;
  say_progress(now, *run, out);
}

void Host::step(Now now, const LoadReported& event, Effects& out) {
  auto before = std::exchange(batch_reasons_, {});
  for (const auto& wait : event.waits) batch_reasons_[wait.run] = wait.reason;
  for (const auto& [key, reason] : batch_reasons_) before.try_emplace(key);
  for (const auto& [key, reason] : before) {
    const auto* run = find(key);
    if (run && phase_of(*run) == RunPhase::starting && batch_reason(*run) != reason) say_progress(now, *run, out);
  }
  auto earlier = std::exchange(troubles_, event.troubles);
  for (const auto& [key, trouble] : troubles_) earlier.try_emplace(key);
  for (const auto& [key, trouble] : earlier) {
    if (const auto* run = find(key); run && trouble_of(*run) != trouble) say_progress(now, *run, out);
  }
}

std::string Host::trouble_of(const Run& run) const {
  const auto found = troubles_.find(run.record.key);
  return found != troubles_.end() ? found->second : "";
}

std::string Host::batch_reason(const Run& run) const {
  const auto found = batch_reasons_.find(run.record.key);
  return found != batch_reasons_.end() && phase_of(run) == RunPhase::starting ? found->second : "";
}

// Once confirmed; the latest wins, so nobody answers it.
void Host::say_progress(Now now, const Run& run, Effects& out) const {
  const auto& record = run.record;
  const bool confirmed = record.state == RunState::confirmed || record.state == RunState::started;
  if (!confirmed || !run.looked) return;
  std::string where = record.allocation->pool;
  for (std::size_t i = 0; i < record.allocation->nodes.size(); ++i) {
    where += (i == 0 ? "[" : ",") + std::to_string(record.allocation->nodes[i].node);
  }
  if (!record.allocation->nodes.empty()) where += "]";
  const auto checkpoint = checkpoints_.find(record.key);
  out.send_durable.push_back(
      {record.origin, Progress{.run = record.key,
                               .phase = phase_of(run),
                               .since = now.instant - run.since,
                               .where = std::move(where),
                               .staged_bytes = run.staged_bytes,
                               .checkpoint = checkpoint == checkpoints_.end() ? CheckpointState{} : checkpoint->second,
                               .batch_reason = backend_remark(run),
                               .notice_left = notice_left(now, run).value_or(Duration{0}),
                               .has_miss_list = record.request->home->misses->are_checked}});
}

}  // namespace hansa

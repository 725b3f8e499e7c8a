// Host: runs that outlived the journal of their host or of their origin.
//
// After a restore, the backend leaves alone (spares) the started runs that the journal does not know. Each gets a
// record as `unconfirmed`. It keeps its units, and the host only asks its origin whether it may go on. If the origin
// confirms the epoch again, the host looks for the run as after a restart. Otherwise the run is stopped, and ends as
// revoked, without a charge.
//
// Invariants: (1) nothing here starts a run; (2) an unconfirmed run never ends as Finished, because an origin that has
// given it up might then place its job again. Contract: docs/contributors/protocol/04-handoff.md, H56 to H59.
#include "protocol/handoff/host.hpp"
#include "protocol/handoff/run_start.hpp"

namespace hansa {

void Host::take_spared(Now now, const SparedRun& spared, Effects& out) {
  if (find(spared.run) != nullptr) return;
  auto& run = runs_[spared.run];
  run.record = {.key = spared.run,
                .origin = spared.origin,
                .state = RunState::started,
                .spared = true,
                .unconfirmed = true,
                .request = spared.request,
                .allocation = spared.allocation,
                .outcome = Outcome{.started = spared.started, .ended = spared.ended},
                .accepted_at = spared.started,
                .agreement = spared.agreement};
  run.looked = false;
  run.since = began_at(run.record, now);
  run.queued_at = now.instant;
  out.persist.emplace_back(PutRunPayload{spared.run, spared.payload});
  commit(now, run, out);
  out.backend.emplace_back(LookForRun{spared.run});
}

void Host::ask_to_go_on(Now now, const Run& run, Effects& out) {
  const auto& record = run.record;
  out.send_durable.push_back(
      {record.origin, Accepted{.run = record.key, .number = number(record.origin, now.instant), .spared_by = store_}});
}

void Host::go_on(Now now, Run& run, Instant asked, Effects& out) {
  auto& record = run.record;
  if (!record.unconfirmed || record.stopping) return;
  record.unconfirmed = false;
  run.tries = 0;
  if (leased(run) && record.origin != self_) grant(now, run, asked, out);
  commit(now, run, out);
  out.backend.emplace_back(LookForRun{record.key});
  out.events.push_back({.kind = "run_taken_up",
                        .at = now.wall,
                        .job = format_job(record.origin, record.key.job),
                        .site = record.origin});
}

// A Revoke for a move (if_not_started, with a bid) must not stop a started run. An origin of an older release sends the
// same mode without a bid to say that it does not know the run, and that does stop it.
bool Host::answer_after_restore(Now now, Run& run, const Revoke& message, Effects& out) {
  const auto& record = run.record;
  if (record.stopping || store_.is_zero()) return false;
  if (record.unconfirmed) {
    const bool is_move = message.mode == RevokeMode::if_not_started && !message.bid.is_zero();
    if (message.by_word) report_overlap(now, run, out);
    message.after_restore || message.wants_outputs || is_move ? ask_to_go_on(now, run, out) : discard(run, out);
    return true;
  }
  const bool has_given_up = message.bid.is_zero() && !message.after_restore;
  if (record.state == RunState::revoked && !record.answered && has_given_up) settle(now, run, out);
  if (!message.after_restore) return false;
  if (record.state == RunState::started && message.mode == RevokeMode::always) {
    // A run that was found ended is not on disk as started. Its Finished answers, once its outputs are collected.
    if (run.stored == RunState::started) ask_to_go_on(now, run, out);
    return true;
  }
  const bool has_let_go = record.state == RunState::finished && record.answered && !record.outputs_kept;
  if (!message.wants_outputs || !has_let_go || run.collecting) return false;
  run.collecting = true;
  run.since = now.instant;
  out.staging.emplace_back(CollectOutputs{.run = record.key, .payload = {}, .checkpoint = {}});
  return true;
}

void Host::discard(Run& run, Effects& out) {
  run.record.stopping = true;
  save(run, out);
  out.backend.emplace_back(StopRun{.run = run.record.key});
  touch(run.record.key);
}

void Host::unconfirmed_found(Now now, Run& run, bool lives, Effects& out) {
  auto& record = run.record;
  if (lives) return record.stopping ? discard(run, out) : void();
  if (!record.outcome->ended.known()) record.outcome.edit().ended = now.wall;
  touch(record.key);
  if (!std::exchange(record.stopping, false)) return;
  record.unconfirmed = false;
  record.outcome.edit().state = FinalState::node_fail;
  run.looked = true;
  // If the origin did not ask for this stop, it may have confirmed the run meanwhile and will send no Revoke. The host
  // must then repeat Revoked until the origin answers.
  const bool is_unasked = record.forgotten || is_cancelled(run);
  is_unasked ? leave_without_outputs(now, run, RunState::revoked, out) : to_revoked(now, run, out);
  out.backend.emplace_back(ForgetRun{.run = record.key, .only_note = true});
}

}  // namespace hansa

// Host: how a run leaves. Revoke, return, the start claim, and what is said when it is over.
//
// A run that was handed to the backend may start at any moment, so only the start claim tells whether it has; one that
// was not is decided by its record alone. A stop is decided on disk first, then carried out, then said.
#include "hansa/invariant.hpp"
#include "hansa/types/reason.hpp"
#include "protocol/handoff/host.hpp"
#include "protocol/handoff/rules.hpp"

namespace hansa {

void Host::step(Now now, const SiteName& from, const Revoke& message, Effects& out) {
  auto* run = find_run(message.run);
  if (!run) {
    if (rule(Rule::revoke_uses_up_the_bid)) bidder_.use_up(message.bid, from);
    // A record may have gone from memory while a full disk still holds it as confirmed. A restart would start that run.
    out.send_durable.push_back({from, Revoked{.run = message.run}});
    return;
  }
  if (run->record.origin == from && answer_after_restore(now, *run, message, out)) return;
  if (run->record.origin != from || !run->looked || run->record.stopping || run->claim != Claim::none ||
      run->collecting) {
    return;  // not its origin; or no answer yet
  }
  if (message.by_word) report_overlap(now, *run, out);
  switch (run->record.state) {
    case RunState::accepted:
    case RunState::confirmed:
      revoke_waiting(now, *run, out);
      break;
    case RunState::started:
      if (message.mode == RevokeMode::always) {
        if (message.requeues) run->record.text = ReasonCode::requeued;
        stop(now, *run, StopReason::cancelled, out);
      } else {
        say_progress(now, *run, out);
      }
      break;
    case RunState::revoked:
    case RunState::returned:
    case RunState::finished:
      say_end(*run, out);
      break;
  }
}

void Host::step(Now, const SiteName& from, const Release& message) {
  for (const auto& bid : message.bids) bidder_.use_up(bid, from);
}

void Host::revoke_waiting(Now now, Run& run, Effects& out) {
  if (!run.start_issued || !rule(Rule::claim_decides)) return to_revoked(now, run, out);
  run.claim = Claim::for_revoke;
  out.backend.emplace_back(ClaimRun{run.record.key});
  touch(run.record.key);
}

void Host::give_back(Now now, const RunKey& key, ReturnReason reason, const Reason& why, Effects& out) {
  auto* run = find_run(key);
  if (!run || !run->looked || run->claim != Claim::none || run->record.stopping) return;
  if (run->record.state != RunState::accepted && run->record.state != RunState::confirmed) return;
  run->record.return_reason = reason;
  run->record.text = why;
  if (!run->start_issued) return to_returned(now, *run, out);
  run->claim = Claim::for_return;
  out.backend.emplace_back(ClaimRun{key});
  touch(key);
}

void Host::step(Now now, const ClaimDecided& event, Effects& out) {
  auto* run = find_run(event.run);
  if (!run || run->claim == Claim::none) return;
  const auto claim = std::exchange(run->claim, Claim::none);
  touch(event.run);
  if (!event.won) return to_started(now, *run, out);  // it has started: the revoke comes again and finds it so
  if (is_cancelled(*run)) return cancel_unstarted(now, *run, out);
  if (claim == Claim::for_revoke) {
    to_revoked(now, *run, out);
  } else {
    to_returned(now, *run, out);
  }
}

void Host::to_revoked(Now now, Run& run, Effects& out) {
  run.record.state = RunState::revoked;
  run.record.answered = true;  // told when asked; nobody has to acknowledge it
  run.since = now.instant;
  commit(now, run, out);
  out.staging.emplace_back(DropRunFiles{run.record.key});
  say_end(run, out);
}

void Host::to_returned(Now now, Run& run, Effects& out) {
  leave_without_outputs(now, run, RunState::returned, out);
}

void Host::leave_without_outputs(Now now, Run& run, RunState state, Effects& out) {
  run.record.state = state;
  run.record.stopping = false;
  run.since = now.instant;
  run.tries = 0;
  commit(now, run, out);
  out.staging.emplace_back(DropRunFiles{run.record.key});
  say_end(run, out);
}

// Decided on disk, then done, then said: RunEnded comes when nothing of it is alive.
void Host::stop(Now now, Run& run, StopReason reason, Effects& out) {
  run.record.stopping = true;
  run.record.outcome.edit().state = FinalState::cancelled;
  if (run.record.text.coded->code != ReasonCode::requeued && !is_cancelled(run))
    run.record.text = reason == StopReason::lease_out ? ReasonCode::lease_over_here : ReasonCode::cancelled;
  run.since = now.instant;
  commit(now, run, out);
  out.backend.emplace_back(StopRun{.run = run.record.key, .reason = reason});
  if (!rule(Rule::stop_is_awaited))
    out.send_durable.push_back({run.record.origin, Finished{.run = run.record.key, .outcome = *run.record.outcome}});
  say_progress(now, run, out);
}

void Host::say_end(const Run& run, Effects& out) {
  const auto& record = run.record;
  invariant(run.stored == record.state && !record.stopping && !run.collecting,
            "the end of a run is said only when it has stopped and its record is on disk (2)", record.key.job);
  auto& say = after_disk(Rule::ends_wait_for_disk, out);
  if (record.state == RunState::revoked) say.push_back({record.origin, Revoked{.run = record.key}});
  if (record.state == RunState::returned) {
    say.push_back({record.origin, Return{.run = record.key, .reason = record.return_reason, .text = record.text}});
  }
  if (record.state == RunState::finished) {
    say.push_back({record.origin, Finished{.run = record.key, .outcome = *record.outcome}});
  }
}

void Host::step(Now now, const SiteName& from, const FinishedAck& message, Effects& out) {
  auto* run = find_of(from, message.run);
  if (!run || run->record.state != RunState::finished || run->record.stopping || run->record.answered) return;
  settle(now, *run, out);
}

void Host::step(Now now, const SiteName& from, const ReturnAck& message, Effects& out) {
  auto* run = find_of(from, message.run);
  if (!run || run->record.state != RunState::returned || run->record.stopping || run->record.answered) return;
  settle(now, *run, out);
}

void Host::settle(Now now, Run& run, Effects& out) {
  run.record.answered = true;
  run.since = now.instant;
  commit(now, run, out);
}

void Host::step(Now now, const SiteName& from, const OutputsAck& message, Effects& out) {
  auto* run = find_of(from, message.run);
  if (!run || !run->record.outputs_kept) return;
  run->record.outputs_kept = false;
  save(*run, out);
  out.staging.emplace_back(DropRunFiles{message.run});
  if (run->record.answered) arm(now, *run);
}

void Host::origin_reachable(Now now, const SiteName& origin, Effects& out) {
  for (auto [key, run] : runs_) {
    if (run.record.origin != origin || origin == self_) continue;
    if (run.tries > 0) {
      run.tries = 0;
      arm(now, run);
    }
    say_progress(now, run, out);
  }
}

// That origin lost its jobs: the unconfirmed go, the others run on as orphans whose results are kept for their time.
void Host::origin_store_changed(Now now, const SiteName& origin, const StoreId& store, Effects& out) {
  for (auto [key, run] : runs_) {
    if (run.record.origin != origin || key.job.store == store || run.record.answered) continue;
    if (is_alias(key.job.store)) continue;  // the real origin still waits for it, whatever its centre has lost
    if (run.record.state == RunState::accepted && run.looked && run.claim == Claim::none) revoke_waiting(now, run, out);
  }
}

// That origin is held for dead. What it did not confirm would only repeat itself; what it did, somebody wants.
std::size_t Host::forget(Now now, const SiteName& origin, Effects& out) {
  std::size_t count = 0;
  for (auto [key, run] : runs_) {
    auto& record = run.record;
    if (record.origin != origin || origin == self_ || record.answered || record.forgotten) continue;
    record.forgotten = true;
    if (record.state == RunState::finished) run.since = now.instant;  // its results may have waited for long
    ++count;
    if (end_if_forgotten(now, run, out)) continue;
    commit(now, run, out);
  }
  return count;
}

bool Host::end_if_forgotten(Now now, Run& run, Effects& out) {
  const bool ends = run.record.forgotten && rule(Rule::forgotten_unconfirmed_end);
  if (!ends || run.record.state != RunState::accepted || !run.looked || run.claim != Claim::none) return false;
  revoke_waiting(now, run, out);
  return true;
}

// Its origin gave it up by a human's word while it could not be reached: if it started, another may have run beside it.
void Host::report_overlap(Now now, Run& run, Effects& out) const {
  const bool started = run.record.state == RunState::started || run.record.state == RunState::finished;
  if (!started || run.overlap_told) return;
  run.overlap_told = true;
  out.events.push_back({.kind = "run_overlap",
                        .at = now.wall,
                        .job = format_job(run.record.origin, run.record.key.job),
                        .site = run.record.origin,
                        .text = "a user or operator at the origin gave up run " +
                                std::to_string(run.record.key.epoch.value) + ", which had started here"});
}

}  // namespace hansa

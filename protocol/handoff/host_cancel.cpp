// Host: this site's operator cancels a run (H27a).
//
// The order is stored as the run's reason, so it needs no origin and survives a restart. If the backend has yet to
// answer a command for the run, the handler of that answer cancels the run.
#include "protocol/handoff/host.hpp"

namespace hansa {

void Host::cancel(Now now, const RunKey& key, const Reason& why, Effects& out) {
  auto* run = find_run(key);
  if (run == nullptr || run->record.state > RunState::started) return;
  if (run->record.stopping || run->collecting || is_cancelled(*run)) return;
  run->record.text = why;
  save(*run, out);
  carry_out_cancel(now, *run, out);
}

void Host::carry_out_cancel(Now now, Run& run, Effects& out) {
  if (!is_cancelled(run) || !run.looked || run.record.stopping) return;
  if (run.record.state == RunState::started) return stop(now, run, StopReason::cancelled, out);
  if (!run.start_issued) return cancel_unstarted(now, run, out);
  if (run.claim == Claim::none) revoke_waiting(now, run, out);
}

// An origin accepts Finished only for a run that it has confirmed, so an unconfirmed run is returned instead.
void Host::cancel_unstarted(Now now, Run& run, Effects& out) {
  auto& record = run.record;
  if (record.state == RunState::accepted) {
    record.return_reason = ReturnReason::operator_order;
    return to_returned(now, run, out);
  }
  record.allocation = {};
  record.outcome = Outcome{.state = FinalState::cancelled, .reason = record.text, .ended = now.wall};
  leave_without_outputs(now, run, RunState::finished, out);
}

}  // namespace hansa

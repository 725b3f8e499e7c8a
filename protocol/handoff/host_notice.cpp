// Host: tells a lent run that it must leave soon (docs/contributors/protocol/lending.md).
//
// The notice is on disk before the run gets it, and is given again after a restart. The run is not `stopping` during
// the notice: its lease is renewed, its checkpoints are copied, and its user can cancel it.
#include "protocol/handoff/host.hpp"
#include "protocol/handoff/rules.hpp"

namespace hansa {

bool Host::is_lent(const Run& run) {
  const bool has_loan = run.record.agreement->terms.loan.exists() || !rule(Rule::firm_runs_stay);
  return has_loan && run.record.state == RunState::started && run.looked && !run.collecting;
}

// Returns the end of the run's guaranteed time, plus 10 ms: if rounding made the run look shorter, it would be free.
Instant Host::reclaimable_at(const Run& run) {
  const auto least_run = run.record.agreement->terms.loan.least_run;
  return least_run > Duration{0} ? run.since + least_run + std::chrono::milliseconds(10) : run.since;
}

std::optional<Duration> Host::notice_left(Now now, const Run& run) {
  const auto noticed = run.record.outcome->noticed;
  if (!noticed.known()) return std::nullopt;
  const auto notice = run.record.agreement->terms.loan.notice;
  const Duration passed = std::chrono::milliseconds(now.wall.unix_ms - noticed.unix_ms);
  return std::max(Duration{1}, std::min(notice, notice - passed));
}

void Host::reclaim(Now now, const RunKey& key, const Reason& why, Effects& out) {
  auto* run = find_run(key);
  touch(key);  // update the planner even if the checks below refuse the notice
  if (run == nullptr || !is_lent(*run) || run->record.stopping || notice_left(now, *run)) return;
  if (now.instant < reclaimable_at(*run) && rule(Rule::least_run_is_kept)) return;
  run->record.outcome.edit().noticed = now.wall;
  run->record.text = why;
  if (rule(Rule::notice_is_recorded)) save(*run, out);
  command_notice(*run, out);
  say_progress(now, *run, out);
  out.events.push_back({.kind = "run_reclaimed",
                        .at = now.wall,
                        .job = format_job(run->record.origin, key.job),
                        .site = run->record.origin,
                        .text = to_text(why)});
}

void Host::command_notice(const Run& run, Effects& out) {
  if (!run.record.outcome->noticed.known() || run.record.stopping) return;
  const auto notice = rule(Rule::notice_is_whole) ? run.record.agreement->terms.loan.notice : Duration{0};
  out.backend.emplace_back(StopRun{.run = run.record.key, .reason = StopReason::reclaimed, .notice = notice});
}

// A run that got a notice always ends as preempted. Training programs often save at the signal and exit with 0, so the
// exit code does not show whether the work is done.
Outcome Host::after_notice(const Run& run, Outcome outcome) {
  const auto noticed = run.record.outcome->noticed;
  if (!noticed.known() || !rule(Rule::notice_ends_as_preempted)) return outcome;
  outcome.state = FinalState::preempted;
  outcome.reason = run.record.text;
  outcome.noticed = outcome.noticed.known() ? std::min(outcome.noticed, noticed) : noticed;
  return outcome;
}

}  // namespace hansa

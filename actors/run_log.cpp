#include "actors/run_log.hpp"

#include <algorithm>
#include <cstdio>
#include <utility>

#include "hansa/types/job.hpp"
#include "messages/health.hpp"
#include "src/base/log/log.hpp"

namespace hansa {
namespace {

std::string job_of(const Host::Run& run) {
  return format_job(run.record.origin, run.record.key.job);
}

bool is_under_way(const Host::Run& run) {
  const auto state = run.record.state;
  return !run.collecting && (state == RunState::accepted || state == RunState::confirmed || state == RunState::started);
}

std::string seconds_text(Duration time) {
  char text[32];
  std::snprintf(text, sizeof text, "%.1f", seconds(time));
  return text;
}

void log_end(const Host::Run& run, const Outcome& outcome, bool by_lease) {
  const bool is_fault =
      outcome.state == FinalState::node_fail || by_lease || outcome.reason.coded->code == ReasonCode::memory_shortage;
  log_event(is_fault ? LogSeverity::warn : LogSeverity::info, "run_ended",
            {{"job", job_of(run)},
             {"user", run.record.request->user},
             {"state", by_lease ? "LEASE_OVER" : std::string(to_word(outcome.state))},
             {"exit_code", std::to_string(outcome.exit.code)},
             {"elapsed_s", seconds_text(outcome.usage.elapsed)},
             {"text", outcome.reason.text()}});
}

void log_one(const Host::Run& run, const RunStarted&) {
  if (run.record.state == RunState::started || !is_under_way(run)) return;
  log_event(LogSeverity::info, "run_started",
            {{"job", job_of(run)}, {"user", run.record.request->user}, {"pool", run.record.allocation->pool}});
}

void log_one(const Host::Run& run, const StartFailed& event) {
  if (run.record.state == RunState::started || !is_under_way(run) || event.claim_lost) return;
  log_event(LogSeverity::warn, "run_start_failed", {{"job", job_of(run)}, {"text", to_text(event.why)}});
}

void log_one(const Host::Run& run, const RunEnded& event) {
  if (is_under_way(run)) log_end(run, event.outcome, event.by_lease);
}

// Logs the end of a run that ended while no daemon was running.
void log_one(const Host::Run& run, const RunFound& event) {
  if (event.state == FoundState::ended && !run.looked && is_under_way(run)) log_end(run, event.outcome, event.by_lease);
}

void log_trial(const Reason& verdict) {
  if (verdict.empty()) log_event(LogSeverity::info, "trial_passed", {});
  if (verdict.code == ReasonCode::trial_failed)
    log_event(LogSeverity::error, "trial_failed", {{"text", to_text(verdict)}});
  if (verdict.code == ReasonCode::trial_incomplete)
    log_event(LogSeverity::warn, "trial_incomplete", {{"text", to_text(verdict)}});
}

}  // namespace

void log_run(const Host& host, const BackendEvent& event) {
  if (const auto* trial = std::get_if<JobTried>(&event)) return log_trial(trial->verdict);
  std::visit(
      [&](const auto& content) {
        if constexpr (requires(const Host::Run& run) { log_one(run, content); }) {
          if (const auto* run = host.find(content.run)) log_one(*run, content);
        }
      },
      event);
}

void ClusterLog::hear(const BackendEvent& event) {
  const auto* load = std::get_if<LoadReported>(&event);
  if (load == nullptr) return;
  auto problem = load->problem;
  std::erase_if(problem, [](char c) { return c >= '0' && c <= '9'; });
  if (std::exchange(problem_, problem) != problem) {
    problem.empty() ? log_event(LogSeverity::info, "cluster_available", {})
                    : log_event(LogSeverity::warn, "cluster_unavailable", {{"text", load->problem}});
  }
  if (!problem_.empty()) return;
  for (const auto& warning : load->warnings) {
    if (std::ranges::count(warnings_, warning) == 0)
      log_event(LogSeverity::warn, "cluster_warning", {{"text", to_text(warning)}});
  }
  warnings_ = load->warnings;
}

}  // namespace hansa

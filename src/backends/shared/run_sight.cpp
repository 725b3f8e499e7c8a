#include "src/backends/shared/run_sight.hpp"

#include <algorithm>
#include <csignal>

#include <string.h>

#include "src/node/run/disk_use.hpp"
#include "src/node/run/process_handle.hpp"

namespace hansa {

static bool see_status(int control_folder, RunSight& sight) {
  auto text = read_file_at(control_folder, "status");
  if (!text) return false;
  const auto status = RunStatus::from_text(std::move(*text));
  if (!status) return false;
  sight.status = *status;
  sight.standing = status->ending == RunEnding::never_ran ? Standing::never_ran : Standing::ended;
  return true;
}

RunSight see_run(int control_folder) {
  RunSight sight;
  const auto claim = read_claim(control_folder);
  if (!claim) return sight;
  sight.claim = *claim;
  if (claim->by_host) {
    sight.standing = Standing::host_claimed;
    return sight;
  }
  if (see_status(control_folder, sight)) return sight;
  sight.wrapper = ProcessHandle(claim->wrapper);
  if (sight.wrapper.valid()) {
    sight.standing = Standing::running;
    return sight;
  }
  // It may have ended between the two looks.
  if (!see_status(control_folder, sight)) sight.standing = Standing::orphaned;
  return sight;
}

static FinalState state_of(const RunStatus& status) {
  switch (status.ending) {
    case RunEnding::exited:
      return status.code == 0 ? FinalState::completed : FinalState::failed;
    case RunEnding::time_limit:
      return FinalState::timeout;
    case RunEnding::stopped:
    case RunEnding::lease_out:
      return FinalState::cancelled;
    case RunEnding::out_of_memory:
      return FinalState::out_of_memory;
    case RunEnding::machine_restarted:
      return FinalState::node_fail;
    case RunEnding::preempted:
      return FinalState::preempted;
    case RunEnding::wrapper_killed:
    case RunEnding::never_ran:
    case RunEnding::told_to_end:
    case RunEnding::disk_limit:
    case RunEnding::process_limit:
      break;
  }
  return FinalState::failed;
}

static Reason reason_of(const RunStatus& status, const RunSpec& spec) {
  const auto code = status.reason.coded->code;
  if (status.ending == RunEnding::out_of_memory && code != ReasonCode::memory_shortage &&
      spec.limits.memory_share_mib > 0)
    return {ReasonCode::memory_share_exceeded,
            {{"size", size_text(static_cast<std::uint64_t>(spec.limits.memory_share_mib) << 20)}}};
  if (code == ReasonCode::disk_reserve_taken || code == ReasonCode::file_limit_of_site) return status.reason.why();
  if (status.ending == RunEnding::disk_limit && spec.disk_bytes_max > 0)
    return {ReasonCode::disk_limit_of_site, {{"size", size_text(static_cast<std::uint64_t>(spec.disk_bytes_max))}}};
  if (!status.reason.empty()) return status.reason.why();
  if (status.ending == RunEnding::time_limit) return ReasonCode::time_limit;
  if (status.ending == RunEnding::out_of_memory) return ReasonCode::out_of_memory;
  if (status.signal == 0) return status.code == 0 ? Reason() : Reason(ReasonCode::exit_code, {{"code", status.code}});
  const char* name = ::sigabbrev_np(status.signal);
  if (name == nullptr) return {ReasonCode::ended_by_unnamed_signal, {{"signal", status.signal}}};
  return {ReasonCode::ended_by_signal, {{"signal", status.signal}, {"name", "SIG" + std::string(name)}}};
}

bool by_lease(const RunStatus& status) {
  return status.ending == RunEnding::lease_out;
}

Outcome outcome_of(const RunStatus& status, const RunSpec& spec) {
  Outcome outcome;
  outcome.state = state_of(status);
  outcome.exit = {.code = status.code, .signal = status.signal};
  outcome.usage.elapsed = Duration(status.elapsed_us);
  outcome.usage.cpu = Duration(status.cpu_us);
  outcome.usage.memory_peak_mib = static_cast<std::uint64_t>((status.memory_peak_kib + 1023) / 1024);
  const auto grown = static_cast<double>(spec.units_per_node) * static_cast<double>(status.nodes);
  outcome.usage.unit_hours = std::max(static_cast<double>(spec.units), grown) * seconds(outcome.usage.elapsed) / 3600.0;
  outcome.reason = reason_of(status, spec);
  outcome.started = WallTime{status.started_ms};
  outcome.ended = WallTime{status.ended_ms};
  if (status.ending == RunEnding::preempted) outcome.noticed = WallTime{status.noticed_ms};
  outcome.where = status.where.empty() ? spec.where : status.where;
  return outcome;
}

void add_steps(RunSteps steps, const RunSpec& spec, Outcome& outcome) {
  auto& usage = outcome.usage;
  for (auto& step : steps) {
    if (!step.end) step.end = StepEnd{.at = outcome.ended, .code = 128 + SIGTERM, .signal = SIGTERM};
    if (outcome.state == FinalState::out_of_memory && step.end->code == 128 + SIGKILL) step.end->out_of_memory = true;
    if (usage.batch_job == 0 || spec.isolation.own_steps) continue;
    usage.cpu += step.end->cpu;
    usage.memory_peak_mib = std::max(usage.memory_peak_mib, step.end->memory_peak_kib / 1024);
  }
  if (!steps.empty()) outcome.steps = std::move(steps);
}

}  // namespace hansa

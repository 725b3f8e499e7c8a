#include "src/backends/slurm/slurm_run.hpp"

#include <signal.h>

#include <algorithm>
#include <utility>

#include "src/node/run/notice.hpp"
#include "src/node/shim/user_wrapper.hpp"

namespace hansa {

SlurmSight see_slurm_run(int control_folder) {
  SlurmSight sight;
  auto claim = read_claim(control_folder);
  if (!claim && grant_claim(control_folder)) claim = read_claim(control_folder);
  if (!claim) return sight;
  sight.claim = *claim;
  sight.standing = claim->by_host ? SlurmStanding::host_claimed : SlurmStanding::running;
  if (claim->by_host) return sight;
  sight.pulse = read_pulse(control_folder);
  const auto read_status = [&] { return RunStatus::from_text(read_file_at(control_folder, "status").value_or("")); };
  auto status = read_status();
  if (!status && accept_status(control_folder)) status = read_status();
  if (!status) return sight;
  sight.status = *status;
  sight.standing = status->ending == RunEnding::never_ran ? SlurmStanding::never_ran
                   : status->unsettled                    ? SlurmStanding::unsettled
                                                          : SlurmStanding::ended;
  return sight;
}

// Slurm's accounting kills what takes too much memory and says so in the log only; its cgroups say so in the state.
static bool is_out_of_memory(std::string_view state, std::string_view log) {
  if (state == "OUT_OF_MEMORY") return true;
  for (const std::string_view words :
       {"exceeded memory limit", "Exceeded job memory limit", "oom_kill event", "oom-kill"}) {
    if (log.find(words) != log.npos) return true;
  }
  return false;
}

// A controller that was killed as it started a job starts it again when it comes up, or gives its number to another.
// The node takes one of the two, refuses the other, and Slurm cancels both. Nobody wished that: it is the machine's
// failure. When Slurm started the job counts, because busy nodes come to it late.
static bool was_cancelled_by_mistake(const RunStatus& status, const SlurmVerdict& verdict) {
  constexpr std::int64_t before_ms = 10'000, after_ms = 10'000, life_ms = 10'000, clocks_ms = 2'000;
  const auto up_ms = *verdict.up_since_s * 1'000;
  const auto began_ms = verdict.start_s > 0 ? verdict.start_s * 1'000 : status.started_ms;
  const bool started_again = status.started_ms < up_ms && up_ms <= began_ms;
  const bool began_then = began_ms > up_ms - before_ms && began_ms < up_ms + after_ms;
  const auto lived_ms = status.ended_ms - std::max(status.started_ms, up_ms);
  return started_again || (began_then && lived_ms > -clocks_ms && lived_ms < life_ms);
}

// A controller that was killed before it had saved a job's start comes up with the job in its queue. It has the node
// kill the job, and starts it again. The second wrapper finds the claim taken, so Slurm's last word is FAILED.
static bool was_start_forgotten(const RunStatus& status, const SlurmVerdict& verdict) {
  if (status.ending != RunEnding::wrapper_killed || !verdict.up_since_s) return false;
  return status.started_ms < *verdict.up_since_s * 1'000 &&
         (verdict.state == "PENDING" || verdict.start_s >= *verdict.up_since_s);
}

// Takes over what Slurm did to the job, if its state says that it did anything.
static bool was_ended_by_slurm(RunStatus& status, const SlurmVerdict& verdict) {
  const auto state = verdict.state;
  if (state == "TIMEOUT" || state == "DEADLINE") {
    status.ending = RunEnding::time_limit;
    status.reason = {};
  } else if (was_start_forgotten(status, verdict) ||
             (state == "CANCELLED" && verdict.up_since_s && was_cancelled_by_mistake(status, verdict))) {
    status.ending = RunEnding::machine_restarted;
    status.reason = ReasonCode::slurm_restarted;
  } else if (state == "CANCELLED") {
    status.ending = RunEnding::stopped;
    status.reason = ReasonCode::slurm_cancelled;
  } else if (state == "NODE_FAIL" || state == "BOOT_FAIL") {
    status.ending = RunEnding::machine_restarted;
    status.reason = {ReasonCode::slurm_node_failed, {{"state", state}}};
  } else {
    return false;
  }
  return true;
}

// A job can stop and continue its wrapper itself, and a wrapper that was killed has counted nothing.
static void take_off_suspensions(RunStatus& status, const SlurmVerdict& verdict) {
  if (!verdict.used_s || (status.suspended_us == 0 && status.ending != RunEnding::wrapper_killed)) return;
  const auto used_us = std::max<std::int64_t>(1, *verdict.used_s) * 1'000'000;
  status.elapsed_us = std::min(used_us, std::min(used_us, status.elapsed_us) + std::exchange(status.suspended_us, 0));
}

void settle_status(RunStatus& status, const SlurmVerdict& verdict) {
  const auto state = verdict.state, log = verdict.log;
  status.unsettled = false;
  if (status.ending == RunEnding::wrapper_killed) status.killed_ms = status.ended_ms;
  take_off_suspensions(status, verdict);
  // A job that ends within its GraceTime is COMPLETED or FAILED to Slurm.
  if ((verdict.preempted_s > 0 || state == "PREEMPTED") && status.ending != RunEnding::time_limit)
    return end_by_notice(status, verdict.preempted_s * 1'000, ReasonCode::slurm_preempted);
  const bool killed = status.signal == SIGKILL || status.code == 128 + SIGKILL ||  // the second from a shell
                      status.ending == RunEnding::wrapper_killed;
  const bool untold = status.ending == RunEnding::told_to_end || status.ending == RunEnding::wrapper_killed;
  const bool failed = status.ending == RunEnding::exited && status.code != 0;
  if (killed && status.ending != RunEnding::time_limit && is_out_of_memory(state, log)) {
    status.ending = RunEnding::out_of_memory;
    status.reason = {};
    return;
  }
  if (!untold && !failed) return;
  if (was_ended_by_slurm(status, verdict)) return;
  // Slurm's nodes end what its controller does not know; their word for it is in the log alone.
  if (state.empty() && (untold || log.find(" CANCELLED AT ") != log.npos)) {
    status.ending = RunEnding::machine_restarted;
    status.reason = ReasonCode::slurm_forgot;
    return;
  }
  if (failed) return;
  if (state == "COMPLETED" && status.code == 0 && status.ending == RunEnding::told_to_end) {
    status.ending = RunEnding::exited;  // it was told to as it ended by itself
    status.reason = {};
    return;
  }
  status.ending = RunEnding::wrapper_killed;
  status.reason = {ReasonCode::slurm_killed_wrapper, {{"state", state}}};
}

bool is_account_of(const slurm::Accounted& job, const std::string& name, std::int64_t claimed_ms) {
  constexpr std::int64_t clocks_s = 2;
  const auto claimed_s = claimed_ms / 1'000;
  const bool then = job.start_s - clocks_s <= claimed_s && claimed_s <= job.end_s + clocks_s;
  return job.name == name || (job.name == "allocation" && then);
}

// Slurm has one sentence for all limits of accounting, with "job submit limit" in it. The line before it names the
// limit, and only those on the number of jobs (…SubmitJob…) pass.
bool is_transient_failure(const CommandResult& result, bool over_ssh) {
  if (result.timed_out || result.code < 0 || (over_ssh && result.code == 255)) return true;
  for (const std::string_view words :
       {"Unable to contact", "timed out", "onnection", "ommunication", "Zero Bytes", "send failure", "receive failure",
        "missing socket", "message length", "standby", "configuration source", "unge", "uthenticati", "emporarily",
        "try again", "Rate limit", "SubmitJob", "MaxJobCount", "No space left"}) {
    if (result.err.find(words) != std::string::npos) return true;
  }
  return false;
}

}  // namespace hansa

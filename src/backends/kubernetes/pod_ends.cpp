// How runs in pods end: stopped, claimed, lost, or by themselves.
#include <fcntl.h>

#include "src/backends/kubernetes/pod_supervisor.hpp"
#include "src/base/os/replace_file.hpp"
#include "src/node/run/run_signs.hpp"
#include "src/node/run/sign_of_life.hpp"
#include "src/node/run/start_claim.hpp"

namespace hansa::kubernetes {

std::optional<RunStatus> PodSupervisor::status_on_disk(const RunKey& key) const {
  return RunStatus::from_text(read_file_at(control_of(key).get(), "status").value_or(""));
}

WallTime PodSupervisor::start_of(const RunKey& key) const {
  return WallTime{read_claim(control_of(key).get()).value_or(Claim{}).made_at_ms};
}

void PodSupervisor::tell_status(const RunKey& key, const RunStatus& status) {
  if (status.ending != RunEnding::never_ran) return tell_end(key, status);
  tell(StartFailed{.run = key, .why = status.reason.why(), .where = status.where});
}

void PodSupervisor::on(const StopRun& command) {
  const auto& key = command.run;
  if (is_granted(key)) return end_run(key, request_for(command.reason));
  const auto status = status_on_disk(key);
  if (status && status->ending != RunEnding::never_ran) return tell_end(key, *status);
  drop(key);
  claim_for_host(key);
  tell_never_started(key);
}

// No pod starts without this daemon's grant. So the host wins the start claim even if it can't write it to the disk.
void PodSupervisor::on(const ClaimRun& command) {
  const auto& key = command.run;
  const auto status = status_on_disk(key);
  if (is_granted(key) || (status && status->ending != RunEnding::never_ran))
    return tell(ClaimDecided{.run = key, .won = false});
  const bool was_starting = runs_.contains(key);
  drop(key);
  claim_for_host(key);
  tell(ClaimDecided{.run = key, .won = true});
  if (was_starting) tell(StartFailed{.run = key, .claim_lost = true, .why = ReasonCode::start_revoked});
}

void PodSupervisor::on(const LookForRun& command) {
  const auto& key = command.run;
  if (is_granted(key)) {
    auto& run = runs_.at(key);
    run.answer_look_by = std::min(run.answer_look_by, now() + std::chrono::seconds(8));
    return look_at(key);
  }
  const auto status = status_on_disk(key);
  if (status && status->ending != RunEnding::never_ran) return tell(found_ended(key, *status));
  const bool is_claimed = read_claim(control_of(key).get()).has_value();
  tell(RunFound{.run = key, .state = is_claimed ? FoundState::claimed : FoundState::never_started});
}

void PodSupervisor::on(const ForgetRun& command) {
  const auto& key = command.run;
  if (!is_granted(key)) {
    drop(key);
    return drop_folder(key);
  }
  runs_.at(key).is_forgotten = true;
  end_run(key, StopRequest::cancelled);
}

bool PodSupervisor::stop_stray(const RunKey& run) {
  if (!is_granted(run)) {
    drop(run);
    claim_for_host(run);
    return false;
  }
  loop_.post([this, run] { end_run(run, StopRequest::cancelled); });  // deferred until StrayRuns awaits the end
  return true;
}

void PodSupervisor::end_run(const RunKey& run, StopRequest why) {
  if (!is_granted(run) || runs_.at(run).stop) return;
  runs_.at(run).stop = why;
  write_stop(control_of(run).get(), why);
  look_at(run);
}

void PodSupervisor::pass_notice_on(const RunKey& run) {
  if (!is_granted(run)) return on(StopRun{.run = run});
  runs_.at(run).has_notice = true;
  for (const auto& pod : runs_.at(run).pods) known_.at(pod.name).link->wake();
}

// Kubernetes gives notice to one pod, but all pods of the job must save their state, so the notice is passed on. A job
// that had ended before the notice gets none.
void PodSupervisor::share_notice(const RunKey& key, const PodRun& run) {
  if (run.notice == Duration{0} || run.has_notice) return;
  for (const auto& pod : run.pods) {
    if (!pod.report.is_terminating) continue;
    const auto status = RunStatus::from_text(pod.report.status);
    if (status && status->noticed_ms == 0) continue;
    const auto given_ms = status ? std::clamp<std::int64_t>(status->noticed_ms, 0, wall_ms()) : wall_ms();
    if (leave_notice(key, {given_ms, given_ms + run.notice.count() / 1'000})) return pass_notice_on(key);
  }
}

void PodSupervisor::look_at_granted(const RunKey& key, PodRun& run) {
  share_notice(key, run);
  const auto& first = run.pods.front();
  if (first.report.started_ms > 0 && !std::exchange(run.told_started, true))
    tell(RunStarted{.run = key, .at = start_of(key)});
  for (auto& pod : run.pods) {
    // After a reboot of this machine the lease's end comes from the wall clock, and may be early by twice clock_skew.
    const auto lease = pod.is_silent(now()) ? known_.at(pod.name).link->longest_lease_us() : std::nullopt;
    pod.dead_by = lease ? Instant{Duration(*lease)} + 2 * settings_.clock_skew : end_of_time;
  }
  for (std::size_t i = 0; i < run.pods.size(); ++i) {
    look_for_witness(run, run.pods[i]);
    known_.at(run.pods[i].name).link->give(orders_for(run, i, now()));
  }
  if (conclude(key, run) || run.answer_look_by == end_of_time) return;
  if (first.report.stage != PodStage::running && now() < run.answer_look_by) return;
  run.answer_look_by = end_of_time;
  tell(RunFound{.run = key, .state = FoundState::running, .started = start_of(key)});
}

void PodSupervisor::look_for_witness(const PodRun& run, RunPod& pod) {
  if (!pod.is_gone || !pod.is_silent(now()) || is_dead(run, pod, now())) return;
  if (const auto seen = seen_.find(pod.witness_name()); seen != seen_.end()) {
    if (seen->second.state.job_has_ended) pod.state = seen->second.state;  // the operator declared it dead
    if (seen->second.state.is_taken_up) pod.witnessed = std::min(pod.witnessed, now());
  } else if (now() >= pod.witness_at) {
    pod.witness_at = now() + pod_silence;
    const auto* pool = pool_called(run.pool);
    calls_.create(witness_manifest(settings_.site, pod.witness_name(), pod.report.node, run.image,
                                   pool != nullptr ? *pool : PodPool{}),
                  nullptr);
  }
}

// Delete the pods only when the status is on disk: until then they hold the only results that are sure to be complete.
bool PodSupervisor::conclude(const RunKey& run_key, PodRun& run) {
  if (!std::ranges::all_of(run.pods, [&](const RunPod& pod) { return is_settled(run, pod, now()); })) return false;
  const auto key = run_key;
  const auto control = control_of(key);
  run.settled_since = std::min(run.settled_since, now());
  RunStatus unheard{.started_ms = start_of(key).unix_ms};
  unheard.ended_ms = last_sign_of_life_ms(control.get(), unheard.started_ms, wall_ms());
  unheard.elapsed_us = (unheard.ended_ms - unheard.started_ms) * 1'000;
  const auto status = final_status(run, unheard, now());
  if (!status) return false;
  keep_steps(key, run.pods.front().report.steps);
  for (const char* log : {"stdout", "stderr"}) ::fsync(Fd(::openat(control.get(), log, O_RDONLY | O_CLOEXEC)).get());
  if (!replace_file_at(control.get(), "status", status->to_text(), {.draft = Draft::reserved, .is_synced = true}))
    return false;
  const bool is_looked_for = run.answer_look_by < end_of_time, is_forgotten = run.is_forgotten;
  drop(key);
  CheckpointShards::remove(folders_.of(key));
  if (is_looked_for) on(LookForRun{key});
  tell_status(key, *status);
  if (is_forgotten) drop_folder(key);
  stray_is_over(key);
  return true;
}

}  // namespace hansa::kubernetes

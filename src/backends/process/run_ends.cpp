// How runs end: stopped, claimed, hunted as strays, or by themselves.
#include <signal.h>

#include <algorithm>

#include "src/backends/process/run_supervisor.hpp"
#include "src/base/os/subprocess.hpp"
#include "src/node/run/process_handle.hpp"
#include "src/node/run/sign_of_life.hpp"
#include "src/node/shim/limits/guest_disk.hpp"
#include "src/node/shim/remnants.hpp"

namespace hansa {

RunSight RunSupervisor::look(const RunKey& run) {
  const auto control = control_of(run);
  if (!control.valid()) return {};
  auto sight = see_run(control.get());
  if (sight.standing != Standing::orphaned) return sight;
  // A disk is only touched once the end of the process that had it was heard.
  if (live_.contains(run) && (recoveries_.contains(run) || has_disk(run))) {
    sight.standing = Standing::running;
  } else {
    bury(run, sight);
  }
  return sight;
}

bool RunSupervisor::has_disk(const RunKey& run) const {
  return ::access((folders_.of(run) + disk_file).c_str(), F_OK) == 0;
}

// Copying the results may take minutes, so that process is watched in the wrapper's place, deaf to requests to stop.
// It bears the run's mark: a later daemon kills it before it mounts the disk again.
bool RunSupervisor::start_recovery(const RunKey& run, const Claim& claim) {
  ProcessHandle recovery(
      start_subprocess({.file = settings_.shim_path,
                        .words = {"hansa-shim", std::string(recover_disk_option), folders_.control_of(run)},
                        .environment = std::vector<std::string>{std::string(run_mark) + "=" + file_name(run)},
                        .blocks_signals = true}));
  if (!recovery.valid()) return false;
  recoveries_.insert(run);
  keep(run, {.wrapper = std::move(recovery), .told_started = true, .started = WallTime{claim.made_at_ms}});
  return true;
}

// What a dead wrapper left undone: its job is killed, and the end is written down as the wrapper would have.
void RunSupervisor::bury(const RunKey& run, RunSight& sight) {
  const auto control = control_of(run);
  const auto spec = RunSpec::from_text(read_file_at(control.get(), "spec").value_or("")).value_or(RunSpec{});
  kill_remnants({.run = file_name(run), .wrapper = sight.claim.wrapper, .cgroups = spec.cgroups});
  const bool was_tried = recoveries_.erase(run) > 0;
  if (has_disk(run)) {
    if (!was_tried && start_recovery(run, sight.claim)) {
      sight.standing = Standing::running;
      return;
    }
    // A recovery that got to its end has removed the disk. Half of the results must not pass for all.
    delete_folder(folders_.work_of(run));
    ::unlink((folders_.of(run) + disk_file).c_str());
  }
  const bool same_boot = sight.claim.wrapper.boot == layout_.boot();
  auto& status = sight.status;
  status.ending = same_boot ? RunEnding::wrapper_killed : RunEnding::machine_restarted;
  status.reason = same_boot ? ReasonCode::wrapper_killed : ReasonCode::machine_restarted;
  status.signal = SIGKILL;
  status.code = 128 + SIGKILL;
  status.started_ms = sight.claim.made_at_ms;
  status.ended_ms = last_sign_of_life_ms(control.get(), status.started_ms, wall_ms());
  status.elapsed_us = (status.ended_ms - status.started_ms) * 1'000;
  write_file_at(control.get(), "status", status.to_text(), 0600);
  sight.standing = Standing::ended;
}

// The wrapper that was watched is gone: what did it leave?
void RunSupervisor::settle(const RunKey& run, int exit_code) {
  auto sight = look(run);
  switch (sight.standing) {
    case Standing::ended:
    case Standing::orphaned:
      return tell_end(run, sight.status);
    case Standing::never_ran:
      return tell(StartFailed{.run = run, .why = sight.status.reason.why()});
    case Standing::host_claimed:
      return tell(StartFailed{.run = run, .claim_lost = true, .why = ReasonCode::start_revoked});
    case Standing::untouched:
      return fail_start(run, {ReasonCode::start_not_claimed, {{"code", exit_code}}});
    case Standing::running:
      break;  // another wrapper, of an earlier daemon, was faster; or its disk is being recovered
  }
  const WallTime started{sight.claim.made_at_ms};
  adopt(run, std::move(sight));
  tell(RunStarted{.run = run, .at = started});
}

void RunSupervisor::ask_to_stop(const RunKey& run, StopRequest request) {
  auto& live = live_.at(run);
  live.stop = request;
  live.wrapper.signal(stop_signal, static_cast<int>(request));
}

void RunSupervisor::on(const StopRun& command) {
  const auto& run = command.run;
  if (!live_.contains(run)) {
    auto sight = look(run);
    if (sight.standing == Standing::ended) return tell_end(run, sight.status);
    if (sight.standing == Standing::never_ran) return tell_never_started(run);
    if (sight.standing == Standing::running) adopt(run, std::move(sight));
  }
  // One that has not claimed its start yet loses here.
  const auto claim = claim_for_host(run);
  if (claim == HostClaim::ours) return tell_never_started(run);
  if (live_.contains(run)) return ask_to_stop(run, request_for(command.reason));
  // A wrapper made its claim just now, or the disk refuses ours.
  if (look(run).standing != Standing::untouched) return on(command);
  if (claim == HostClaim::no_room) return loop_.post_later([this, command] { on(command); });
  tell(ClaimDecided{.run = run, .won = false});
}

void RunSupervisor::on(const ClaimRun& command) {
  const auto claim = claim_for_host(command.run);
  const auto standing = claim == HostClaim::ours ? Standing::host_claimed : look(command.run).standing;
  // To say that it is lost would be to say that the run has started.
  if (claim == HostClaim::no_room && standing == Standing::untouched) {
    return loop_.post_later([this, command] { on(command); });
  }
  tell(ClaimDecided{.run = command.run, .won = standing == Standing::host_claimed || standing == Standing::never_ran});
}

void RunSupervisor::end_run(const RunKey& run, StopRequest why) {
  const auto live = live_.find(run);
  if (live != live_.end() && live->second.stop == StopRequest::by_hand) ask_to_stop(run, why);
}

void RunSupervisor::pass_notice_on(const RunKey& run) {
  if (!live_.contains(run)) {
    auto sight = look(run);
    if (sight.standing != Standing::running) return on(StopRun{.run = run});
    adopt(run, std::move(sight));
  }
  live_.at(run).wrapper.signal(wake_signal);
}

std::vector<RunKey> RunSupervisor::find_runs_without_folder() {
  return lost_.find([this](const RunKey& run) { return live_.contains(run); });
}

bool RunSupervisor::stop_stray(const RunKey& run) {
  if (lost_.has(run)) return lost_.stop(run);
  if (!live_.contains(run)) {
    auto sight = look(run);
    if (sight.standing == Standing::running) adopt(run, std::move(sight));
  }
  claim_for_host(run);
  if (!live_.contains(run)) return false;
  ask_to_stop(run, StopRequest::cancelled);
  return true;
}

}  // namespace hansa

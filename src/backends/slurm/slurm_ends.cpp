// How runs under Slurm end: stopped, claimed, forgotten, hunted as strays, or by themselves with Slurm's word for it;
// and what is told of those that a new daemon asks about.
#include <algorithm>

#include "src/backends/shared/run_sight.hpp"
#include "src/backends/slurm/slurm_supervisor.hpp"
#include "src/node/run/process_origin.hpp"

namespace hansa {

static constexpr Duration say_again = std::chrono::seconds(5);

std::string SlurmSupervisor::machines_of(const RunKey& run) const {
  const auto where = read_pulse(control_of(run).get()).value_or(Pulse{}).where;
  const auto bracket = where.find('[');
  return bracket == std::string::npos ? "" : where.substr(bracket + 1, where.size() - bracket - 2);
}

SlurmSight SlurmSupervisor::see(const RunKey& run) const {
  const auto control = control_of(run);
  return control.valid() ? see_slurm_run(control.get()) : SlurmSight{};
}

void SlurmSupervisor::on(const StopRun& command) {
  const auto& run = command.run;
  const auto sight = see(run);
  if (sight.standing == SlurmStanding::ended) return tell_end(run, sight.status), run_is_over(run);
  const auto claim = sight.standing == SlurmStanding::never_ran ? HostClaim::ours : claim_for_host(run);
  if (claim == HostClaim::ours) {
    tell_never_started(run);
    return run_is_over(run);
  }
  if (see(run).standing == SlurmStanding::untouched) {
    if (claim == HostClaim::no_room) return loop_.post_later([this, command] { on(command); });
    return tell(ClaimDecided{.run = run, .won = false});
  }
  ask_to_stop(run, request_for(command.reason));
}

void SlurmSupervisor::on(const ClaimRun& command) {
  const auto& run = command.run;
  const auto claim = claim_for_host(run);
  const auto standing = see(run).standing;
  // To say that it is lost would be to say that the run has started.
  if (claim == HostClaim::no_room && standing == SlurmStanding::untouched)
    return loop_.post_later([this, command] { on(command); });
  const bool won = claim == HostClaim::ours || standing == SlurmStanding::never_ran;
  tell(ClaimDecided{.run = run, .won = won});
  const auto found = runs_.find(run);
  if (!won || found == runs_.end()) return;
  tell(StartFailed{.run = run, .claim_lost = true, .why = ReasonCode::start_revoked});
  run_is_over(run);
}

// The wish is a file, which the wrapper finds by itself at its next beat; the signal only saves that time.
void SlurmSupervisor::ask_to_stop(const RunKey& key, StopRequest request) {
  auto& run = runs_[key];
  run.stop = request;
  run.stop_since = now();
  write_stop(control_of(key).get(), request);
  say_stop(key, run);
  poll_soon();
}

void SlurmSupervisor::say_stop(const RunKey& key, SlurmRun& run) {
  if (now() - run.stop_said < say_again) return;
  run.stop_said = now();
  const auto sight = see(key);
  if (!sight.pulse || sight.pulse->batch_job <= 0 || sight.standing != SlurmStanding::running) return;
  const auto patience = settings_.grace + 4 * own_.pulse + std::chrono::seconds(10);
  if (now() - run.stop_since > patience) {
    unwanted_.insert({static_cast<std::uint64_t>(sight.pulse->batch_job), key});  // its wrapper does not hear
  } else if (const auto id = running_job_of(key)) {
    const RunSignal to_wrapper{.number = stop_signal, .target = SignalTarget::script, .step = {}};
    runner_.run(commands_.signal(*id, to_wrapper), [](const CommandResult&) {});
  }
}

// The job's user may have written any number into the pulse.
std::optional<std::uint64_t> SlurmSupervisor::running_job_of(const RunKey& run) const {
  const auto sight = see(run);
  const auto known = runs_.find(run);
  if (!sight.pulse || sight.pulse->batch_job <= 0 || sight.standing != SlurmStanding::running) return std::nullopt;
  const auto id = static_cast<std::uint64_t>(sight.pulse->batch_job);
  const auto is_this_run = [&](const slurm::Job& job) { return job.id == id && run_of_slurm_job(job.name) == run; };
  const bool is_ours = known != runs_.end() && known->second.id == id;
  return is_ours || std::any_of(state_.jobs.begin(), state_.jobs.end(), is_this_run) ? std::optional(id) : std::nullopt;
}

// At once, from the folder alone. Whether a wrapper that holds the claim still lives, the next answers of Slurm decide.
void SlurmSupervisor::on(const LookForRun& command) {
  const auto& run = command.run;
  RunFound found{.run = run};
  const auto sight = see(run);
  switch (sight.standing) {
    case SlurmStanding::untouched:
      break;
    case SlurmStanding::host_claimed:
    case SlurmStanding::never_ran:
      found.state = FoundState::claimed;
      break;
    case SlurmStanding::running:
    case SlurmStanding::unsettled: {
      found.state = FoundState::running;
      auto& known = runs_[run];
      known.told_started = true;
      known.started = found.started = WallTime{sight.claim.made_at_ms};
      poll_soon();
      break;
    }
    case SlurmStanding::ended:
      return tell(found_ended(run, sight.status));
  }
  tell(std::move(found));
}

void SlurmSupervisor::on(const ForgetRun& command) {
  if (command.only_note) return drop_note(command.run);
  const auto standing = see(command.run).standing;
  if (standing == SlurmStanding::running || standing == SlurmStanding::unsettled) {
    runs_[command.run].forget = true;
    return ask_to_stop(command.run, StopRequest::cancelled);
  }
  if (const auto found = runs_.find(command.run); found != runs_.end()) {
    found->second.forget = true;
    return run_is_over(command.run);
  }
  drop_folder(command.run);
}

void SlurmSupervisor::end_run(const RunKey& run, StopRequest why) {
  const auto found = runs_.find(run);
  if (found == runs_.end() || found->second.stop != StopRequest::by_hand) return;
  if (see(run).standing == SlurmStanding::running) ask_to_stop(run, why);
}

bool SlurmSupervisor::stop_stray(const RunKey& run) {
  drop_note(run);
  revoke_start(run);
  const auto standing = see(run).standing;
  if (standing != SlurmStanding::running && standing != SlurmStanding::unsettled) return false;
  ask_to_stop(run, StopRequest::cancelled);
  return true;
}

void SlurmSupervisor::run_is_over(const RunKey& key) {
  if (const auto run = runs_.extract(key)) {
    unmark_slurm_guest(folders_.root(), run.mapped().id, file_name(key));
    if (run.mapped().id != 0 && !run.mapped().told_started && see(key).standing == SlurmStanding::host_claimed) {
      unwanted_.insert({run.mapped().id, key});
      poll_soon();
    }
    // A job under its wrapper's account can report an end, and go on.
    constexpr int polls_to_end = 30;
    alarms_.after(polls_to_end * own_.poll_min,
                  [this, job = JobOfRun(run.mapped().id, key)] { unwanted_.insert(job); });
    if (run.mapped().forget) drop_folder(key);
  }
  stray_is_over(key);
}

// --- Slurm's word for an end ----------------------------------------------------------------------------------------

// Its database hears of an end some seconds late, and may still be away when the controller is back.
void SlurmSupervisor::ask_accounting(const RunKey& key, SlurmRun& run, std::uint64_t id) {
  constexpr unsigned questions_max = 10;
  run.asking = true;
  runner_.run(commands_.accounted({id}), [this, key, id](const CommandResult& result) {
    const auto found = runs_.find(key);
    if (found == runs_.end()) return;
    auto& asked = found->second;
    bool may_know_more = !result.ok() && is_transient_failure(result, !own_.ssh.empty());
    for (const auto& job : slurm::parse_accounted(result.ok() ? result.out : "")) {
      if (job.id != id || !is_account_of(job, slurm_job_name(key), see(key).claim.made_at_ms)) continue;
      may_know_more = slurm::Job{.state = job.state}.phase() != slurm::JobPhase::over;
      if (!may_know_more) asked.accounted = job;
    }
    asked.asked_accounting = !may_know_more || ++asked.accounting_questions >= questions_max;
    asked.asking = false;
    poll_soon();
  });
}

void SlurmSupervisor::ask_up_since(const RunKey& key, SlurmRun& run) {
  run.asking = true;
  runner_.run(commands_.configuration(), [this, key](const CommandResult& result) {
    const auto found = runs_.find(key);
    if (found == runs_.end()) return;
    auto& asked = found->second;
    asked.asked_up_since = result.ok() || !is_transient_failure(result, !own_.ssh.empty());
    asked.up_since_s = slurm::parse_up_since(result.ok() ? result.out : "");
    asked.asking = false;
    poll_soon();
  });
}

// Its end as its wrapper saw it, with what Slurm adds; written down, so that it is told the same ever after.
void SlurmSupervisor::settle(const RunKey& key, SlurmRun& run, RunStatus status, const Lines& lines) {
  const auto log = read_file_at(control_of(key).get(), "batch", small_file_bytes_max).value_or("");
  SlurmVerdict verdict{
      .state = run.accounted.state, .log = log, .start_s = run.accounted.start_s, .up_since_s = run.up_since_s};
  const auto pulse = read_pulse(control_of(key).get());
  for (const auto* job : lines) {
    if (!pulse || static_cast<std::uint64_t>(pulse->batch_job) != job->id) continue;
    verdict.state = slurm::base_state(job->state);
    verdict.start_s = job->start_s;
    verdict.preempted_s = job->preempted_s;
    verdict.used_s = job->used_s;
  }
  const bool is_asked = run.stop != StopRequest::by_hand;
  const bool may_be_by_restart =
      verdict.state == "CANCELLED" || (!verdict.state.empty() && status.ending == RunEnding::wrapper_killed);
  if (may_be_by_restart && !is_asked && !run.asked_up_since) return ask_up_since(key, run);
  if (lines.empty() && may_have_missed_notice(key)) verdict.state = "PREEMPTED";
  settle_status(status, verdict);
  if (is_asked && status.ending == RunEnding::wrapper_killed) {
    status.ending = ending_for(run.stop);
    status.reason = why_stopped(run.stop);
  }
  write_file_at(control_of(key).get(), "status", status.to_text(), 0600);
  tell_end(key, status);
  run_is_over(key);
}

}  // namespace hansa

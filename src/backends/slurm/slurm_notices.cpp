// Notices under Slurm. Slurm's signals reach only a job's steps, and the wrapper's reach everything except the steps.
#include <unistd.h>

#include <csignal>

#include "src/backends/slurm/slurm_supervisor.hpp"

namespace hansa {

// This file in the control folder keeps a restarted daemon from signalling the steps a second time.
static constexpr const char* steps_have_notice = "notice.sent";

void SlurmSupervisor::pass_notice_on(const RunKey& run) {
  auto& known = runs_[run];
  if (known.notice == SlurmRun::Notice::none) known.notice = SlurmRun::Notice::due;
  say_notice(run, known);
  poll_soon();
}

// Slurm has moved a preempted job's end to the end of its GraceTime. Both times are whole seconds of Slurm's clock.
void SlurmSupervisor::hear_preemption(const RunKey& key, SlurmRun& run, const slurm::Job& job) {
  if (job.preempted_s == 0 || run.notice != SlurmRun::Notice::none) return;
  const auto given_ms = std::max(wall_ms(), job.preempted_s * 1'000);
  if (leave_notice(key, {given_ms, job.end_s * 1'000, ReasonCode::slurm_preempted})) pass_notice_on(key);
}

// Wakes the wrapper before signalling the steps, so that the file $HANSA_NOTICE exists when they get the signal.
void SlurmSupervisor::say_notice(const RunKey& key, SlurmRun& run) {
  const auto id = run.notice == SlurmRun::Notice::due ? running_job_of(key) : std::nullopt;
  if (!id) return;
  run.notice = SlurmRun::Notice::said;
  runner_.run(commands_.signal(*id, {.number = wake_signal, .target = SignalTarget::script, .step = {}}),
              [this, key, id](const CommandResult&) { give_steps_notice(key, *id); });
}

void SlurmSupervisor::give_steps_notice(const RunKey& key, std::uint64_t id) {
  const auto control = control_of(key);
  const auto spec = RunSpec::from_text(read_file_at(control.get(), "spec").value_or(""));
  const auto notice = read_notice(control.get());
  if (!spec || !notice || spec->notice_signal == 0 || spec->warns_script || spec->isolation.own_steps) return;
  if (spec->notice_signal == SIGTERM && notice->reason.why().code == ReasonCode::slurm_preempted) return;
  if (::faccessat(control.get(), steps_have_notice, F_OK, 0) == 0) return;
  const RunSignal signal{.number = spec->notice_signal, .target = SignalTarget::steps, .step = {}};
  runner_.run(commands_.signal(id, signal), [this, key](const CommandResult& result) {
    if (result.ok()) {
      write_file_at(control_of(key).get(), steps_have_notice, "", 0600);
    } else if (runs_.contains(key) && is_transient_failure(result, !own_.ssh.empty())) {
      runs_.at(key).notice = SlurmRun::Notice::due;
    }
  });
}

// For a job that squeue no longer lists, Slurm's accounting keeps no PreemptTime. A lent job then counts as preempted,
// because running it again is better than taking a partial result for a complete one.
bool SlurmSupervisor::may_have_missed_notice(const RunKey& key) const {
  const auto spec = RunSpec::from_text(read_file_at(control_of(key).get(), "spec").value_or(""));
  return spec && spec->is_lent && spec->may_be_preempted && !spec->isolation.own_steps && !kept_steps(key).empty();
}

slurm::Preemption SlurmSupervisor::preemption() const {
  return access_.preemption().value_or(own_.preemption);
}

}  // namespace hansa

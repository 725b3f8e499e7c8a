// Notices under Slurm. Slurm's own reach only a job's steps, and a wrapper reaches all but those.
#include <unistd.h>

#include <csignal>

#include "src/backends/slurm/slurm_supervisor.hpp"

namespace hansa {

// In the control folder, so that the steps get no second signal from the next daemon.
static constexpr const char* steps_have_notice = "notice.sent";

void SlurmSupervisor::pass_notice_on(const RunKey& run) {
  auto& known = runs_[run];
  if (known.notice == SlurmRun::Notice::none) known.notice = SlurmRun::Notice::due;
  say_notice(run, known);
  poll_soon();
}

// Slurm's times are whole seconds of its own clock. It has moved the job's end to that of the GraceTime.
void SlurmSupervisor::hear_preemption(const RunKey& key, SlurmRun& run, const slurm::Job& job) {
  if (job.preempted_s == 0 || run.notice != SlurmRun::Notice::none) return;
  const auto given_ms = std::max(wall_ms(), job.preempted_s * 1'000);
  if (leave_notice(key, {given_ms, job.end_s * 1'000, ReasonCode::slurm_preempted})) pass_notice_on(key);
}

// The wrapper first, so that the steps find $HANSA_NOTICE.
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
    } else if (runs_.contains(key) && is_passing_failure(result, !own_.ssh.empty())) {
      runs_.at(key).notice = SlurmRun::Notice::due;
    }
  });
}

// Of a job that squeue has forgotten: accounting keeps no PreemptTime. A lent job had better run once more than pass
// half a result for a whole one.
bool SlurmSupervisor::may_have_missed_notice(const RunKey& key) const {
  const auto spec = RunSpec::from_text(read_file_at(control_of(key).get(), "spec").value_or(""));
  return spec && spec->is_lent && spec->may_be_preempted && !spec->isolation.own_steps && !kept_steps(key).empty();
}

// As of the daemon's start, or since.
slurm::Preemption SlurmSupervisor::preemption() const {
  return access_.preemption().value_or(own_.preemption);
}

}  // namespace hansa

#include "src/backends/wrapper/run_guard.hpp"

#include <poll.h>
#include <signal.h>
#include <sys/signalfd.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <array>

#include "src/backends/shared/run/boot_timer.hpp"
#include "src/backends/shared/run/short_tmp.hpp"
#include "src/backends/shared/run/sign_of_life.hpp"
#include "src/backends/shared/run/start_claim.hpp"
#include "src/backends/shared/run/stop_request.hpp"
#include "src/backends/wrapper/remnants.hpp"

namespace hansa {

// Between KILL and the lease's end: for the kernel to bury what was killed, and for this process to be scheduled.
static constexpr std::int64_t lease_margin_us = 500'000;
// What ignored KILL is in the kernel's hands; it is asked again.
static constexpr std::int64_t kill_again_us = 1'000'000;

static sigset_t watched_signals() {
  sigset_t signals;
  ::sigemptyset(&signals);
  for (const int signal : {SIGCHLD, stop_signal, wake_signal, SIGTERM}) ::sigaddset(&signals, signal);
  return signals;
}

RunGuard::RunGuard(int control_folder, const RunSpec& spec)
    : control_(control_folder), spec_(spec), boot_(read_boot_id()) {
  const auto signals = watched_signals();
  signals_ = Fd(::signalfd(-1, &signals, SFD_CLOEXEC | SFD_NONBLOCK));
  timer_ = make_boot_timer();
  if (spec_.under_lease) read_lease();
}

void RunGuard::read_lease() {
  const auto until = hansa::read_lease(control_, boot_);
  if (!until) return;  // what was known stands
  lease_kill_at_ = *until - lease_margin_us;
  lease_term_at_ = lease_kill_at_ - spec_.grace_us;
}

void RunGuard::beat(const Pulse& pulse) {
  pulse_ = pulse;
  show_pulse();
}

void RunGuard::show_pulse() {
  ++pulse_.count;
  write_pulse(control_, pulse_);  // a disk that is full misses a beat
  pulse_at_ = boottime_us() + spec_.pulse_us;
}

void RunGuard::look_for_stop(RunStatus& status) {
  const auto request = read_stop(control_);
  if (!request || ending_) return;
  status.reason = why_stopped(*request);
  begin_ending(ending_for(*request), status);
}

bool RunGuard::must_not_start(RunStatus& status) {
  if (spec_.pulse_us > 0) look_for_stop(status);
  on_signals(status);
  if (ending_) return true;
  if (!spec_.under_lease || boottime_us() < lease_kill_at_) return false;
  status.ending = RunEnding::lease_out;
  status.reason = ReasonCode::lease_over_before_start;
  return true;
}

void RunGuard::arm(std::int64_t at) const {
  set_boot_timer(timer_, at == never ? std::nullopt : std::optional(at));
}

std::int64_t RunGuard::next_deadline() const {
  if (ending_) return std::min({kill_at_, lease_kill_at_, pulse_at_});
  return std::min({warn_at_, limit_at_, lease_term_at_, pulse_at_});
}

bool RunGuard::leader_has_ended() const {
  siginfo_t info{};
  return ::waitid(P_PID, static_cast<id_t>(leader_), &info, WEXITED | WNOHANG | WNOWAIT) == 0 && info.si_pid != 0;
}

bool RunGuard::leader_died_of_term() const {
  siginfo_t info{};
  return ::waitid(P_PID, static_cast<id_t>(leader_), &info, WEXITED | WNOHANG | WNOWAIT) == 0 &&
         info.si_code != CLD_EXITED && info.si_status == SIGTERM;
}

void RunGuard::signal_below(int signal, const std::function<bool(pid_t)>& is_wanted) const {
  const auto facts = process_facts(::getpid());
  const ProcessIdentity wrapper{.pid = ::getpid(), .start_ticks = facts ? facts->start_ticks : 0, .boot = boot_};
  signal_some({.run = spec_.run, .wrapper = wrapper, .cgroups = {}}, signal,
              [&](pid_t pid) { return pid != leader_ && is_wanted(pid); });
}

void RunGuard::warn() {
  warn_at_ = never;
  if (spec_.warns_script) {
    ::kill(leader_, spec_.warn_signal);
  } else {
    signal_below(spec_.warn_signal, [](pid_t) { return true; });
  }
}

// Those that came before the job began wait for it.
void RunGuard::pass_signals_on() {
  if (leader_ == 0) return;
  for (const auto& signal : read_signals(control_, signal_bytes_read_)) {
    if (signal.target != SignalTarget::steps) ::kill(leader_, signal.number);
    if (signal.target == SignalTarget::script) continue;
    signal_below(signal.number, [&](pid_t pid) {
      const std::string step(ProcessEnvironment(pid).value_of("SLURM_STEP_ID"));
      // A batch system signals its own steps, and srun would pass the signal on to them a second time.
      if (signal.target == SignalTarget::all)
        return (step.empty() || spec_.pulse_us == 0 || spec_.isolation.own_steps) && !is_srun(pid);
      return signal.step ? step == std::to_string(*signal.step) : !step.empty();
    });
  }
}

void RunGuard::begin_ending(RunEnding why, RunStatus& status) {
  status.ending = why;
  ending_ = true;
  // A guest would go on filling the disk meanwhile.
  kill_at_ = boottime_us() + (why == RunEnding::disk_limit && spec_.limits.apply() ? 0 : spec_.grace_us);
  if (leader_ == 0) return;
  ::kill(-leader_, SIGTERM);
  ::kill(-leader_, SIGCONT);  // a stopped process can't hear TERM
}

void RunGuard::on_signals(RunStatus& status) {
  std::array<signalfd_siginfo, 8> batch;
  while (true) {
    const auto bytes = ::read(signals_.get(), batch.data(), sizeof batch);
    if (bytes <= 0) return;
    for (std::size_t i = 0; i < static_cast<std::size_t>(bytes) / sizeof batch[0]; ++i) {
      if (batch[i].ssi_signo == wake_signal) pass_signals_on();
      if (ending_) continue;
      if (batch[i].ssi_signo == stop_signal && spec_.pulse_us > 0) look_for_stop(status);
      if (ending_) continue;
      if (batch[i].ssi_signo == stop_signal) {
        const auto request = static_cast<StopRequest>(batch[i].ssi_int);
        status.reason = why_stopped(request);
        begin_ending(ending_for(request), status);
      }
      if (batch[i].ssi_signo == SIGTERM) {
        status.reason = ReasonCode::wrapper_terminated;
        begin_ending(spec_.pulse_us > 0 ? RunEnding::told_to_end : RunEnding::machine_restarted, status);
      }
    }
  }
}

void RunGuard::on_time(std::int64_t now, RunStatus& status) {
  if (now >= pulse_at_) {
    show_pulse();
    look_for_stop(status);
    pass_signals_on();
  }
  if (spec_.under_lease) read_lease();
  if (!ending_ && now >= warn_at_) warn();
  if (!ending_ && now >= lease_term_at_) {
    status.reason = ReasonCode::lease_over_here;
    begin_ending(RunEnding::lease_out, status);
  } else if (!ending_ && now >= limit_at_) {
    begin_ending(RunEnding::time_limit, status);
  }
  if (ending_ && now >= std::min(kill_at_, lease_kill_at_)) {
    ::kill(-leader_, SIGKILL);
    kill_at_ = lease_kill_at_ = now + kill_again_us;
  }
}

void RunGuard::watch(pid_t leader, std::int64_t started_us, RunSocket& socket, FolderStreams& streams,
                     LimitWatch& limits, RunStatus& status) {
  leader_ = leader;
  if (spec_.time_limit_us > 0) limit_at_ = started_us + spec_.time_limit_us;
  if (spec_.time_limit_us > 0 && spec_.warn_signal > 0) warn_at_ = limit_at_ - spec_.warn_before_us;
  pass_signals_on();
  while (!leader_has_ended()) {
    arm(next_deadline());
    std::array<pollfd, 3> waits{{{.fd = signals_.get(), .events = POLLIN},
                                 {.fd = timer_.get(), .events = POLLIN},
                                 {.fd = socket.listener(), .events = POLLIN}}};
    constexpr int copy_every_ms = 250;
    ::poll(waits.data(), waits.size(),
           streams.empty()       ? sign_of_life_every_ms
           : streams.copy_some() ? 0
                                 : copy_every_ms);
    if (spec_.pulse_us == 0) give_sign_of_life(control_);
    keep_tmp_link(spec_);
    if (waits[2].revents != 0) socket.accept();
    on_signals(status);
    if (!ending_ && limits.must_end(leader_)) {
      limits.blame(status);
      begin_ending(status.ending, status);
    }
    const auto now = boottime_us();
    if (now >= next_deadline()) on_time(now, status);
  }
  // A batch system, or systemd at the end of the machine's run, signals the job and its wrapper one after the other:
  // the job may have died of it first.
  if (spec_.pulse_us > 0 || leader_died_of_term()) on_signals(status);
  status.elapsed_us = boottime_us() - started_us;
  limits.must_end(leader_);
}

}  // namespace hansa

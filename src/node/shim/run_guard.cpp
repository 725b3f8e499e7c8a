#include "src/node/shim/run_guard.hpp"

#include <poll.h>
#include <signal.h>
#include <sys/signalfd.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <utility>

#include "src/node/run/boot_timer.hpp"
#include "src/node/run/notice.hpp"
#include "src/node/run/short_tmp.hpp"
#include "src/node/run/sign_of_life.hpp"
#include "src/node/run/start_claim.hpp"
#include "src/node/run/stop_request.hpp"
#include "src/node/shim/remnants.hpp"

namespace hansa {

// Between KILL and the lease's end: for the kernel to bury what was killed, and for this process to be scheduled.
static constexpr std::int64_t lease_margin_us = 500'000;
// What ignored KILL is in the kernel's hands; it is asked again.
static constexpr std::int64_t kill_again_us = 1'000'000;

static sigset_t watched_signals() {
  sigset_t signals;
  ::sigemptyset(&signals);
  for (const int signal : {SIGCHLD, stop_signal, wake_signal, SIGTERM, SIGTSTP, SIGCONT}) ::sigaddset(&signals, signal);
  return signals;
}

RunGuard::RunGuard(int control_folder, const RunSpec& spec, MemoryKills& kills)
    : control_(control_folder), spec_(spec), execs_(control_folder, spec, kills), boot_(read_boot_id()) {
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

void RunGuard::look_for_notice(RunStatus& status) {
  if (notice_ || ending_ || leader_ == 0) return;
  const auto notice = read_notice(control_);
  if (!notice) return;
  // Slurm keeps its own deadline. Any other notice is whole from when the job hears it.
  const bool is_slurms = notice->reason.why().code == ReasonCode::slurm_preempted;
  give_notice(notice->left_ms(wall_ms(), is_slurms ? spec_.pulse_us / 1'000 : 0) * 1'000, status);
}

void RunGuard::give_notice(std::int64_t left_us, RunStatus& status) {
  status.noticed_ms = wall_ms();
  kill_at_ = boottime_us() + left_us;
  notice_.emplace(spec_, marks(), leader_, status.noticed_ms + left_us / 1'000);
}

void RunGuard::on_term(RunStatus& status) {
  if (spec_.term_notice_us > 0 && leader_ != 0) {
    if (!notice_) give_notice(spec_.term_notice_us, status);
    return;
  }
  status.reason = ReasonCode::wrapper_terminated;
  begin_ending(spec_.pulse_us > 0 ? RunEnding::told_to_end : RunEnding::machine_restarted, status);
}

// Slurm suspends by TSTP and then STOP, which may come before the first is read. It also sends CONT before a TERM.
void RunGuard::on_continued(RunStatus& status) {
  const auto now = boottime_us();
  const bool was_stopped = now - awake_at_ > std::int64_t{sign_of_life_every_ms} * 2'000;
  const auto since = std::min(std::exchange(suspended_at_, never), was_stopped ? awake_at_ : now);
  if (spec_.pulse_us == 0 || leader_ == 0) return;
  awake_at_ = now;
  status.suspended_us += now - since;
  for (auto* at : {&limit_at_, &warn_at_}) {
    if (*at != never) *at += now - since;
  }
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
  return std::min({warn_at_, limit_at_, lease_term_at_, pulse_at_, kill_at_});
}

bool RunGuard::leader_has_ended() const {
  siginfo_t info{};
  return ::waitid(P_PID, static_cast<id_t>(leader_), &info, WEXITED | WNOHANG | WNOWAIT) == 0 && info.si_pid != 0;
}

bool RunGuard::leader_died_of(int signal) const {
  siginfo_t info{};
  return ::waitid(P_PID, static_cast<id_t>(leader_), &info, WEXITED | WNOHANG | WNOWAIT) == 0 &&
         info.si_code != CLD_EXITED && info.si_status == signal;
}

// A script without a trap dies of the notice's signal at once, while its program still saves its state. A trap
// ends the script's `wait` just as early.
bool RunGuard::job_has_ended() const {
  if (!leader_has_ended()) return false;
  if (!notice_ || ending_) return true;
  return leader_died_of(spec_.notice_signal) ? !notice_->has_survivors() : !notice_->has_savers();
}

RunMarks RunGuard::marks() const {
  const auto facts = process_facts(::getpid());
  const ProcessIdentity wrapper{.pid = ::getpid(), .start_ticks = facts ? facts->start_ticks : 0, .boot = boot_};
  return {.run = spec_.run, .wrapper = wrapper, .cgroups = {}};
}

void RunGuard::signal_below(int signal, const std::function<bool(pid_t)>& is_wanted) const {
  signal_some(marks(), signal, [&](pid_t pid) { return pid != leader_ && is_wanted(pid); });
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
  execs_.answer_call(leader_);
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
  kill_at_ =
      std::min(kill_at_, boottime_us() + (why == RunEnding::disk_limit && spec_.limits.apply() ? 0 : spec_.grace_us));
  if (leader_ == 0) return;
  ::kill(-leader_, SIGTERM);
  ::kill(-leader_, SIGCONT);  // a stopped process can't hear TERM
}

// The job gets no grace, because its look-ups now fail with errors, and it must not go on without its files.
void RunGuard::end_for_lost_misses(RunStatus& status) {
  kill_at_ = boottime_us();
  if (ending_) return;
  status.reason = why_misses_are_lost(spec_);
  begin_ending(RunEnding::wrapper_killed, status);
}

void RunGuard::on_signals(RunStatus& status) {
  std::array<signalfd_siginfo, 8> batch;
  while (true) {
    const auto bytes = ::read(signals_.get(), batch.data(), sizeof batch);
    if (bytes <= 0) return;
    for (std::size_t i = 0; i < static_cast<std::size_t>(bytes) / sizeof batch[0]; ++i) {
      if (batch[i].ssi_signo == wake_signal) pass_signals_on();
      if (batch[i].ssi_signo == wake_signal) look_for_notice(status);
      if (batch[i].ssi_signo == SIGTSTP) suspended_at_ = boottime_us();
      if (batch[i].ssi_signo == SIGCONT) on_continued(status);
      if (ending_) continue;
      if (batch[i].ssi_signo == stop_signal && spec_.pulse_us > 0) look_for_stop(status);
      if (ending_) continue;
      if (batch[i].ssi_signo == stop_signal) {
        const auto request = static_cast<StopRequest>(batch[i].ssi_int);
        status.reason = why_stopped(request);
        begin_ending(ending_for(request), status);
      }
      if (batch[i].ssi_signo == SIGTERM) on_term(status);
    }
  }
}

void RunGuard::on_time(std::int64_t now, RunStatus& status) {
  if (now >= pulse_at_) {
    show_pulse();
    look_for_stop(status);
    look_for_notice(status);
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
  if (now >= kill_at_) ending_ = true;  // the deadline of a notice
  if (ending_ && now >= std::min(kill_at_, lease_kill_at_)) {
    if (status.killed_ms == 0) status.killed_ms = wall_ms();
    ::kill(-leader_, SIGKILL);
    kill_at_ = lease_kill_at_ = now + kill_again_us;
  }
}

void RunGuard::watch(pid_t leader, std::int64_t started_us, RunSocket& socket, FolderStreams& streams,
                     LimitWatch& limits, IdleWatch& idle, UseWatch& use, const MissLayer& misses, RunStatus& status) {
  leader_ = leader;
  if (spec_.time_limit_us > 0) limit_at_ = started_us + spec_.time_limit_us;
  if (spec_.time_limit_us > 0 && spec_.warn_signal > 0) warn_at_ = limit_at_ - spec_.warn_before_us;
  awake_at_ = boottime_us();
  int miss_server = misses.death_notice();
  pass_signals_on();
  while (!job_has_ended()) {
    arm(next_deadline());
    std::array<pollfd, 5> waits{{{.fd = signals_.get(), .events = POLLIN},
                                 {.fd = timer_.get(), .events = POLLIN},
                                 {.fd = socket.listener(), .events = POLLIN},
                                 {.fd = execs_.listener(), .events = POLLIN},
                                 {.fd = miss_server, .events = POLLIN}}};
    constexpr int copy_every_ms = 250;
    ::poll(waits.data(), waits.size(),
           streams.empty()       ? sign_of_life_every_ms
           : streams.copy_some() ? 0
                                 : copy_every_ms);
    const auto now = boottime_us();  // before the signals: a suspension since then has not moved the limit yet
    if (spec_.pulse_us == 0) give_sign_of_life(control_);
    if (spec_.pulse_us == 0) look_for_notice(status);
    keep_tmp_link(spec_);
    use.tick();
    if (waits[2].revents != 0) socket.accept();
    if (waits[3].revents != 0) execs_.accept(leader_);
    if (waits[4].revents != 0) {
      miss_server = -1;
      end_for_lost_misses(status);
    }
    on_signals(status);
    if (!ending_ && idle.is_over()) begin_ending(RunEnding::exited, status);
    if (!ending_ && limits.must_end(leader_)) {
      limits.blame(status);
      begin_ending(status.ending, status);
    }
    awake_at_ = std::max(awake_at_, now);
    if (now >= next_deadline()) on_time(now, status);
  }
  // A stop does not count, because many jobs ask for their own requeue as soon as they have saved.
  const bool died_of_signal =
      notice_ ? notice_->has_cut_a_save() || (leader_died_of(spec_.notice_signal) && notice_->was_fatal())
              : leader_died_of(SIGTERM) && status.ending != RunEnding::stopped;
  if (died_of_signal && status.killed_ms == 0) status.killed_ms = notice_ ? status.noticed_ms : wall_ms();
  execs_.job_ended();
  // A batch system, or systemd at the end of the machine's run, signals the job and its wrapper one after the other:
  // the job may have died of it first.
  if (spec_.pulse_us > 0 || leader_died_of(SIGTERM)) on_signals(status);
  status.elapsed_us = boottime_us() - started_us - status.suspended_us;
  if (notice_) end_by_notice(status, status.noticed_ms, {});
  limits.must_end(leader_);
}

}  // namespace hansa

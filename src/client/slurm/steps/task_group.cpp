#include "src/client/slurm/steps/task_group.hpp"

#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <sys/prctl.h>
#include <sys/signalfd.h>
#include <sys/wait.h>

#include <cstring>

#include "src/client/text/output.hpp"
#include "src/os/words.hpp"

namespace hansa::client {

void become_program(const std::vector<std::string>& words, const StepVariables& variables) {
  sigset_t none;
  ::sigemptyset(&none);
  ::sigprocmask(SIG_SETMASK, &none, nullptr);
  const auto environment = as_environment(variables);
  const auto list = c_strings(environment);
  ::execvpe(words[0].c_str(), c_strings(words).data(), list.data());
  if (errno == ENOENT)
    ::execve(words[0].c_str(), c_strings(words).data(), list.data());  // srun looks in the folder too
  const int error = errno;
  complain("error: execve(): " + words[0] + ": " + std::strerror(error));
  ::_exit(error);
}

int shell_code(int wait_status) {
  return WIFSIGNALED(wait_status) ? 128 + WTERMSIG(wait_status) : WEXITSTATUS(wait_status);
}

Fd catch_signals() {
  sigset_t caught;
  ::sigemptyset(&caught);
  for (const int signal : {SIGCHLD, SIGHUP, SIGINT, SIGQUIT, SIGTERM, SIGUSR1, SIGUSR2, SIGALRM, SIGXCPU, SIGWINCH})
    ::sigaddset(&caught, signal);
  ::sigprocmask(SIG_BLOCK, &caught, nullptr);
  return Fd(::signalfd(-1, &caught, SFD_CLOEXEC | SFD_NONBLOCK));
}

Fd TaskGroup::labelled(int target, const std::string& label) {
  if (label.empty()) return Fd(::fcntl(target, F_DUPFD_CLOEXEC, 3));
  int ends[2];
  if (::pipe2(ends, O_CLOEXEC) != 0) return {};
  ::fcntl(ends[0], F_SETFL, O_NONBLOCK);
  streams_.push_back({.pipe = Fd(ends[0]), .target = target, .label = label});
  return Fd(ends[1]);
}

bool TaskGroup::start(const TaskStart& task) {
  const Fd output = labelled(task.output, task.label);
  const Fd error = labelled(task.error, task.label);
  const pid_t pid = output.valid() && error.valid() ? ::fork() : -1;
  auto variables = task.variables;
  if (pid > 0) running_[pid] = variables["SLURMD_NODENAME"] + ": task " + variables["SLURM_PROCID"];
  if (pid != 0) return pid > 0;
  ::prctl(PR_SET_PDEATHSIG, SIGKILL);
  ::dup2(task.input, 0);
  ::dup2(output.get(), 1);
  ::dup2(error.get(), 2);
  for (const int signal : {SIGINT, SIGQUIT}) ::signal(signal, SIG_DFL);  // a shell ignores them for `srun … &`
  variables["SLURM_TASK_PID"] = std::to_string(::getpid());
  become_program(task.words, variables);
}

// False when nothing was there to read.
bool TaskGroup::copy_lines(Labelled& stream) {
  char piece[16'384];
  const auto count = ::read(stream.pipe.get(), piece, sizeof piece);
  if (count == 0) stream.pipe.reset();
  std::string text;
  for (const char c : std::string_view(piece, static_cast<std::size_t>(std::max<ssize_t>(count, 0)))) {
    if (c != '\n') stream.line += c;
    if (c == '\n' || stream.line.size() >= sizeof piece) text += stream.label + std::exchange(stream.line, {}) + '\n';
  }
  write_all(stream.target, text);
  return count > 0;
}

void TaskGroup::signal_all(int signal) const {
  for (const auto& [pid, name] : running_) ::kill(pid, signal);
}

// The run's wrapper, which leads the session, and a terminal signal the tasks themselves.
void TaskGroup::take_signals() {
  for (signalfd_siginfo signal{}; ::read(signals_.get(), &signal, sizeof signal) > 0;) {
    const bool is_for_all = signal.ssi_code == SI_KERNEL || static_cast<pid_t>(signal.ssi_pid) == ::getsid(0);
    if (signal.ssi_signo != SIGCHLD && !is_for_all) signal_all(static_cast<int>(signal.ssi_signo));
  }
}

void TaskGroup::reap() {
  int status = 0;
  for (pid_t pid = 0; (pid = ::waitpid(-1, &status, WNOHANG)) > 0;) {
    const auto task = running_.extract(pid);
    if (!task || status == 0) continue;
    worst_ = std::max(worst_, shell_code(status));
    complain("error: " + task.mapped() + ": " +
             (WIFSIGNALED(status) ? ::strsignal(WTERMSIG(status))
                                  : "Exited with exit code " + std::to_string(WEXITSTATUS(status))));
  }
}

int TaskGroup::wait(bool ends_with_first_failure, std::chrono::seconds limit) {
  using Clock = std::chrono::steady_clock;
  constexpr auto grace = std::chrono::seconds(10);
  auto end_at = limit.count() > 0 ? Clock::now() + limit : Clock::time_point::max();
  for (int next_signal = SIGTERM; !running_.empty(); reap()) {
    if (Clock::now() >= end_at || (ends_with_first_failure && worst_ != 0 && next_signal == SIGTERM)) {
      signal_all(std::exchange(next_signal, SIGKILL));
      end_at = Clock::now() + grace;
    }
    std::vector<pollfd> waits{{.fd = signals_.get(), .events = POLLIN}};
    for (const auto& stream : streams_) waits.push_back({.fd = stream.pipe.get(), .events = POLLIN});
    ::poll(waits.data(), waits.size(), 1'000);
    for (std::size_t i = 0; i < streams_.size(); ++i) {
      if (waits[i + 1].revents != 0) copy_lines(streams_[i]);
    }
    take_signals();
  }
  for (auto& stream : streams_) {
    while (copy_lines(stream)) continue;
    if (!stream.line.empty()) write_all(stream.target, stream.label + stream.line + '\n');
  }
  return worst_;
}

}  // namespace hansa::client

#include "src/clients/command/slurm/steps/task_group.hpp"

#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/signalfd.h>
#include <sys/wait.h>

#include <algorithm>
#include <cstring>
#include <filesystem>
#include <fstream>

#include "src/api/job_options/formats.hpp"
#include "src/base/os/words.hpp"
#include "src/clients/command/text/output.hpp"

namespace hansa::client {

void become_program(const std::vector<std::string>& words, const StepVariables& variables) {
  sigset_t none;
  ::sigemptyset(&none);
  ::sigprocmask(SIG_SETMASK, &none, nullptr);
  const auto environment = as_environment(variables);
  const auto list = c_strings(environment);
  ::execvpe(words[0].c_str(), c_strings(words).data(), list.data());
  if (errno == ENOENT)
    ::execve(words[0].c_str(), c_strings(words).data(), list.data());  // Slurm tries the current folder too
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
  marks_ = {"HANSA_RUN=" + variables["HANSA_RUN"], "SLURM_STEP_ID=" + variables["SLURM_STEP_ID"]};
  if (pid != 0) return pid > 0;
  ::prctl(PR_SET_PDEATHSIG, SIGKILL);
  ::dup2(task.input, 0);
  ::dup2(output.get(), 1);
  ::dup2(error.get(), 2);
  for (const int signal : {SIGINT, SIGQUIT}) ::signal(signal, SIG_DFL);  // a shell ignores them for `srun … &`
  variables["SLURM_TASK_PID"] = std::to_string(::getpid());
  become_program(task.words, variables);
}

// Copies whole lines with their label in front. Returns false if there was nothing to read.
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

// Signals from a terminal or from the run's wrapper, the session leader, reach the tasks directly: don't repeat them.
void TaskGroup::take_signals() {
  for (signalfd_siginfo signal{}; ::read(signals_.get(), &signal, sizeof signal) > 0;) {
    const bool is_for_all = signal.ssi_code == SI_KERNEL || static_cast<pid_t>(signal.ssi_pid) == ::getsid(0);
    if (signal.ssi_signo != SIGCHLD && !is_for_all) signal_all(static_cast<int>(signal.ssi_signo));
  }
}

void TaskGroup::reap() {
  int status = 0;
  rusage used{};
  for (pid_t pid = 0; (pid = ::wait4(-1, &status, WNOHANG, &used)) > 0;) {
    const auto task = running_.extract(pid);
    if (!task) continue;
    for (const auto& time : {used.ru_utime, used.ru_stime})
      end_.cpu += std::chrono::seconds(time.tv_sec) + Duration(time.tv_usec);
    end_.memory_peak_kib = std::max(end_.memory_peak_kib, static_cast<std::uint64_t>(used.ru_maxrss));
    if (status == 0) continue;
    worst_status_ = std::max(worst_status_, status);
    end_.code = shell_code(worst_status_);
    end_.signal = WIFSIGNALED(worst_status_) ? WTERMSIG(worst_status_) : 0;
    worst_ = std::max(worst_, shell_code(status));
    complain("error: " + task.mapped() + ": " +
             (WIFSIGNALED(status) ? ::strsignal(WTERMSIG(status))
                                  : "Exited with exit code " + std::to_string(WEXITSTATUS(status))));
  }
}

// Kills the processes that ended tasks left behind, which would keep using the step's cores and hold its streams open.
void TaskGroup::kill_leftovers() const {
  std::error_code error;
  for (std::filesystem::directory_iterator each("/proc", error), last; !error && each != last; each.increment(error)) {
    const auto pid = parse_count(each->path().filename().string());
    if (!pid || static_cast<pid_t>(*pid) == ::getpid()) continue;
    std::ifstream variables(each->path() / "environ");
    std::ptrdiff_t found = 0;
    for (std::string variable; std::getline(variables, variable, '\0');) found += std::ranges::count(marks_, variable);
    if (found == std::ssize(marks_)) ::kill(static_cast<pid_t>(*pid), SIGKILL);
  }
}

void TaskGroup::await_news() {
  std::vector<pollfd> waits{{.fd = signals_.get(), .events = POLLIN}};
  for (const auto& stream : streams_) waits.push_back({.fd = stream.pipe.get(), .events = POLLIN});
  ::poll(waits.data(), waits.size(), 1'000);
  for (std::size_t i = 0; i < streams_.size(); ++i) {
    if (waits[i + 1].revents != 0) copy_lines(streams_[i]);
  }
  take_signals();
}

int TaskGroup::wait(const StepLimits& limits) {
  using Clock = std::chrono::steady_clock;
  constexpr auto grace = std::chrono::seconds(10);
  const auto after = [](std::chrono::seconds time) {
    return time.count() > 0 ? Clock::now() + time : Clock::time_point::max();
  };
  const auto term_at = after(limits.time);
  auto kill_at = Clock::time_point::max();
  bool is_ending = false;
  for (const auto all = running_.size(); !running_.empty(); reap()) {
    if (running_.size() < all) kill_at = std::min(kill_at, after(limits.after_first_exit));
    if (Clock::now() >= kill_at) {
      if (!std::exchange(is_ending, true))
        complain("First task exited " + std::to_string(limits.after_first_exit.count()) + "s ago");
      signal_all(SIGKILL);
    } else if (!is_ending && (Clock::now() >= term_at || (limits.ends_with_first_failure && worst_ != 0))) {
      is_ending = true;
      kill_at = std::min(kill_at, after(grace));
      signal_all(SIGTERM);
    }
    await_news();
  }
  if (is_ending) kill_leftovers();
  for (auto& stream : streams_) {
    while (copy_lines(stream)) continue;
    if (!stream.line.empty()) write_all(stream.target, stream.label + stream.line + '\n');
  }
  return worst_;
}

}  // namespace hansa::client

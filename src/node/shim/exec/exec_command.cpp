#include "src/node/shim/exec/exec_command.hpp"

#include <fcntl.h>
#include <sched.h>
#include <signal.h>
#include <sys/ioctl.h>
#include <sys/signalfd.h>
#include <sys/wait.h>
#include <termios.h>

#include <array>
#include <cstdio>

#include "src/base/os/subprocess.hpp"
#include "src/base/os/words.hpp"
#include "src/node/shim/exec/job_entry.hpp"
#include "src/node/shim/namespaces.hpp"

namespace hansa {
namespace {

using CommandStreams = std::array<Fd, 3>;

Fd copy_of(const Fd& descriptor) {
  return Fd(::fcntl(descriptor.get(), F_DUPFD_CLOEXEC, 3));
}

void resize_terminal(const Fd& terminal, streams::TerminalSize size) {
  const winsize wanted{.ws_row = size.rows, .ws_col = size.columns};
  ::ioctl(terminal.get(), TIOCSWINSZ, &wanted);
}

bool connect_by_terminal(const Fd& terminal, ExecTarget& target, CommandStreams& theirs) {
  char name[64];
  if (!terminal.valid() || ::unlockpt(terminal.get()) != 0 || ::ptsname_r(terminal.get(), name, sizeof name) != 0)
    return false;
  const Fd inner(::open(name, O_RDWR | O_NOCTTY | O_CLOEXEC));
  termios modes{};
  if (!inner.valid() || ::tcgetattr(inner.get(), &modes) != 0) return false;
  modes.c_iflag |= IUTF8;
  ::tcsetattr(inner.get(), TCSANOW, &modes);
  target.input = copy_of(terminal);
  target.output = copy_of(terminal);
  for (auto& each : theirs) each = copy_of(inner);
  return theirs[2].valid();
}

bool connect_by_pipes(ExecTarget& target, CommandStreams& theirs) {
  Pipe input, output, error;
  theirs = {std::move(input.read), std::move(output.write), std::move(error.write)};
  target = {.input = std::move(input.write), .output = std::move(output.read), .error = std::move(error.read)};
  for (const auto* own : {&target.input, &target.output, &target.error}) ::fcntl(own->get(), F_SETFL, O_NONBLOCK);
  return theirs[2].valid();
}

// Prefers bash to $SHELL if that is /bin/sh, which is the default of generated accounts and rarely a user's choice.
std::string shell_of_job() {
  const char* own = std::getenv("SHELL");
  for (const char* shell : {own == nullptr ? "" : own, "/bin/bash"}) {
    if (shell != std::string_view("/bin/sh") && is_login_shell(shell) && ::access(shell, X_OK) == 0) return shell;
  }
  return "/bin/sh";
}

void execute_words(const std::vector<std::string>& words) {
  ::execvp(words.front().c_str(), c_strings(words).data());
}

[[noreturn]] void become_command(const streams::StreamRequest& request, const CommandStreams& own,
                                 std::vector<std::string>& variables) {
  ::setsid();
  for (std::size_t i = 0; i < own.size(); ++i) ::dup2(own[i].get(), static_cast<int>(i));
  if (request.terminal) ::ioctl(0, TIOCSCTTY, 0);
  for (int number = 1; number < NSIG; ++number) ::signal(number, SIG_DFL);
  sigset_t none;
  ::sigemptyset(&none);
  ::sigprocmask(SIG_SETMASK, &none, nullptr);
  ::clearenv();
  variables.insert(variables.end(), request.variables.begin(), request.variables.end());
  for (auto& each : variables) ::putenv(each.data());
  const auto shell = shell_of_job();
  ::setenv("SHELL", shell.c_str(), 1);
  auto words = request.command;
  if (words.empty()) {
    execute_words(request.line.empty() ? std::vector{shell} : std::vector<std::string>{shell, "-c", request.line});
  } else {
    execute_words(words);
    words.insert(words.begin(), {shell.ends_with("/bash") ? shell : "/bin/sh", "-c", R"("$@")", "hansa"});
    execute_words(words);  // retry in a shell: the command may be a builtin such as ulimit
  }
  std::perror(request.command.empty() ? shell.c_str() : request.command.front().c_str());
  ::_exit(127);
}

void control_command(streams::Frame frame, pid_t command, const Fd& terminal) {
  if (frame.kind == streams::FrameKind::signal)
    ::kill(-command, static_cast<int>(streams::number_in(frame.payload.substr(0, 1))));
  if (frame.kind == streams::FrameKind::end) write_all(terminal.get(), "\x04");
  if (const auto size = streams::TerminalSize::from_text(frame.payload)) resize_terminal(terminal, *size);
}

// Leaves the command unreaped, so that its pid can't be reused while it still names the process group.
std::optional<int> exit_code_of_command(pid_t command, const Fd& signals) {
  for (signalfd_siginfo news{}; ::read(signals.get(), &news, sizeof news) > 0;) continue;
  siginfo_t end{};
  if (::waitid(P_PID, static_cast<id_t>(command), &end, WEXITED | WNOHANG | WNOWAIT) != 0 || end.si_pid == 0)
    return std::nullopt;
  return end.si_status + (end.si_code == CLD_EXITED ? 0 : 128);
}

}  // namespace

// As with ssh, pipes are read until all writers have closed them, and a terminal only until the command has ended.
void serve_command(ExecStream& stream, const streams::StreamRequest& request, std::vector<std::string> variables) {
  ExecTarget target;
  CommandStreams theirs;
  const Fd terminal(request.terminal ? ::open("/dev/ptmx", O_RDWR | O_NOCTTY | O_CLOEXEC | O_NONBLOCK) : -1);
  if (!(request.terminal ? connect_by_terminal(terminal, target, theirs) : connect_by_pipes(target, theirs)))
    stream.fail_at(request.terminal ? "/dev/ptmx" : "pipe");
  if (request.terminal) resize_terminal(terminal, *request.terminal);
  sigset_t ended;
  ::sigemptyset(&ended);
  ::sigaddset(&ended, SIGCHLD);
  target.wake = Fd(::signalfd(-1, &ended, SFD_CLOEXEC | SFD_NONBLOCK));
  const pid_t command = fork_with(CLONE_VFORK);  // its group exists when this returns
  if (command < 0) stream.fail_at("fork");
  if (command == 0) become_command(request, theirs, variables);
  for (auto& each : theirs) each.reset();
  target.on_control = [&](streams::Frame frame) { control_command(frame, command, terminal); };
  stream.say_opened();
  while (stream.move(target)) {
    const auto code = exit_code_of_command(command, target.wake);
    if (!code || (!terminal.valid() && (target.output.valid() || target.error.valid()))) continue;
    for (int reads = 0; reads < 64 && stream.read_output(target.output, streams::FrameKind::data);) ++reads;
    ::waitpid(command, nullptr, 0);
    stream.exit(*code);
  }
  ::kill(-command, SIGHUP);
  ::kill(-command, SIGCONT);
}

}  // namespace hansa

#include "src/base/os/subprocess.hpp"

#include <fcntl.h>
#include <poll.h>
#include <sys/wait.h>

#include <algorithm>
#include <csignal>

#include "src/base/os/words.hpp"

namespace hansa {
namespace {

using Steady = std::chrono::steady_clock;

// Made before vfork: between vfork and exec nothing may be allocated.
struct Child {
  const Subprocess& program;
  std::vector<char*> words, environment;
  std::vector<int> descriptors;
  volatile int error = 0;
};

// Makes `number` a copy of `source`. All lower descriptors are in use, so open() returns `number` for /dev/null.
bool place_descriptor(int source, int number) {
  if (source != null_stream && source != number) return ::dup2(source, number) == number;
  if (source == number && ::fcntl(number, F_SETFD, 0) == 0) return true;
  ::close(number);
  return ::open("/dev/null", O_RDWR) == number;
}

bool place_descriptors(std::vector<int>& sources) {
  const int count = static_cast<int>(sources.size());
  for (int number = 0; number < count; ++number) {
    int& source = sources[number];
    if (source == null_stream || source >= number) continue;
    source = ::fcntl(source, F_DUPFD, count);  // move it up, or an earlier dup2() would overwrite it
    if (source < 0) return false;
  }
  for (int number = 0; number < count; ++number) {
    if (!place_descriptor(sources[number], number)) return false;
  }
  ::closefrom(count);
  return true;
}

void reset_signals(bool stay_blocked) {
  for (int number = 1; number < NSIG; ++number) ::signal(number, SIG_DFL);
  sigset_t none;
  ::sigemptyset(&none);
  if (!stay_blocked) ::sigprocmask(SIG_SETMASK, &none, nullptr);
}

[[noreturn, gnu::noinline]] void become(Child& child) {
  const auto& program = child.program;
  ::setsid();
  if (place_descriptors(child.descriptors) && (program.folder.empty() || ::chdir(program.folder.c_str()) == 0)) {
    if (program.before_exec) program.before_exec();
    reset_signals(program.blocks_signals);
    char** const environment = program.environment ? child.environment.data() : ::environ;
    program.file.empty() ? ::execvpe(child.words[0], child.words.data(), environment)
                         : ::execve(program.file.c_str(), child.words.data(), environment);
  }
  child.error = errno;
  ::_exit(127);
}

// Must not be inlined: the vfork child runs on this stack frame, and must not overwrite the caller's variables.
[[gnu::noinline]] pid_t start_child(Child& child) {
  const pid_t pid = ::vfork();  // not posix_spawn(), which can't set resource limits
  if (pid == 0) become(child);
  if (pid < 0) child.error = errno;
  return pid;
}

void read_stream(Fd& stream, std::string& text) {
  constexpr std::size_t kept_bytes = 2u << 20;
  if (text.size() > 2 * kept_bytes) text.erase(0, kept_bytes);
  std::string piece(static_cast<std::size_t>(std::max(::fcntl(stream.get(), F_GETPIPE_SZ), 65'536)), '\0');
  const auto count = ::read(stream.get(), piece.data(), piece.size());
  if (count <= 0) return stream.reset();
  text.append(piece, 0, static_cast<std::size_t>(count));
}

bool reap(pid_t pid, int flags, SubprocessEnd& end) {
  int status = 0;
  const auto reaped = TEMP_FAILURE_RETRY(::waitpid(pid, &status, flags));
  if (reaped <= 0) return reaped < 0;
  end.signal = WIFSIGNALED(status) ? WTERMSIG(status) : 0;
  end.code = end.signal != 0 ? 128 + end.signal : WEXITSTATUS(status);
  return true;
}

// Reads until exit, not EOF: a daemon left behind may keep the pipes open. Returns false if `goes_on` says to stop.
bool follow(pid_t pid, Fd& out, Fd& err, const std::function<bool(pid_t)>& goes_on, SubprocessEnd& end) {
  constexpr int period_ms = 100;
  auto asked = Steady::now();
  for (int pause_ms = 1;;) {  // polls quickly after output or EOF, since the process may be about to exit
    const bool is_over = reap(pid, WNOHANG, end);
    pollfd streams[] = {{out.get(), POLLIN, 0}, {err.get(), POLLIN, 0}};
    pause_ms = ::poll(streams, 2, is_over ? 0 : pause_ms) > 0 ? 1 : std::min(2 * pause_ms, period_ms);
    if (streams[0].revents != 0) read_stream(out, end.out);
    if (streams[1].revents != 0) read_stream(err, end.err);
    if (is_over) return true;
    if (Steady::now() < asked + std::chrono::milliseconds(period_ms)) continue;
    if (!goes_on(pid)) return false;
    asked = Steady::now();
  }
}

// With WNOHANG in `reap_flags`, stops waiting for a killed process after a second.
SubprocessEnd run(Subprocess program, const std::function<bool(pid_t)>& goes_on, int reap_flags) {
  Pipe out, err;
  if (!out.read.valid() || !err.read.valid()) return {.start_error = EMFILE};
  program.descriptors[1] = out.write.get();
  program.descriptors[2] = err.write.get();
  const pid_t pid = start_subprocess(program);
  if (pid < 0) return {.start_error = errno};
  out.write.reset();
  err.write.reset();
  SubprocessEnd end;
  if (follow(pid, out.read, err.read, goes_on, end)) return end;
  end.was_stopped = true;
  ::kill(-pid, SIGKILL);  // the child is not reaped yet, so its pid can't have been reused
  for (int turn = 0; turn < 100 && !reap(pid, reap_flags, end); ++turn) ::poll(nullptr, 0, 10);
  return end;
}

}  // namespace

Pipe::Pipe() {
  int ends[2];
  if (::pipe2(ends, O_CLOEXEC) != 0) return;
  read = Fd(ends[0]);
  write = Fd(ends[1]);
}

pid_t start_subprocess(const Subprocess& program) {
  Child child{.program = program, .words = c_strings(program.words), .descriptors = program.descriptors};
  if (program.environment) child.environment = c_strings(*program.environment);
  sigset_t all, before;
  ::sigfillset(&all);
  ::pthread_sigmask(SIG_SETMASK, &all, &before);  // no handler of ours may run in the child
  const pid_t pid = start_child(child);
  if (pid > 0 && child.error != 0) ::waitpid(pid, nullptr, 0);
  ::pthread_sigmask(SIG_SETMASK, &before, nullptr);
  errno = child.error;
  return child.error == 0 ? pid : -1;
}

SubprocessEnd run_subprocess(Subprocess program, const std::function<bool(pid_t)>& goes_on) {
  return run(std::move(program), goes_on, 0);
}

SubprocessEnd run_without_waiting(Subprocess program, const std::function<bool(pid_t)>& goes_on) {
  return run(std::move(program), goes_on, WNOHANG);
}

std::optional<std::string> printed_by(std::vector<std::string> words, std::chrono::milliseconds patience) {
  const auto is_in_time = [deadline = Steady::now() + patience](pid_t) { return Steady::now() < deadline; };
  auto end = run_without_waiting({.words = std::move(words)}, is_in_time);
  if (end.was_stopped) return std::nullopt;
  return std::move(end.out);
}

}  // namespace hansa

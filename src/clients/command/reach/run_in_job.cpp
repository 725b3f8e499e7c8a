#include "src/clients/command/reach/run_in_job.hpp"

#include <fcntl.h>
#include <signal.h>
#include <sys/signalfd.h>
#include <termios.h>

#include <cerrno>
#include <cstring>
#include <random>

#include "hansa/types/translation.hpp"
#include "src/base/os/fd.hpp"
#include "src/base/os/find_program.hpp"
#include "src/clients/command/reach/job_stream.hpp"
#include "src/clients/command/reach/lasting_stream.hpp"
#include "src/clients/command/text/output.hpp"

namespace hansa::client {
namespace {

// Sets the terminal to raw mode, so that all keys reach the job, even Ctrl-C. A fatal signal also restores it.
class KeysPassed {
 public:
  explicit KeysPassed(bool is_wanted) : is_raw_(is_wanted && ::tcgetattr(0, &before_) == 0) {
    if (!is_raw_) return;
    for (const int number : {SIGINT, SIGTERM, SIGHUP, SIGQUIT, SIGPIPE}) {
      struct sigaction present {};
      if (::sigaction(number, nullptr, &present) == 0 && present.sa_handler == SIG_DFL)
        ::signal(number, restore_and_die);
    }
    auto raw = before_;
    ::cfmakeraw(&raw);
    ::tcsetattr(0, TCSADRAIN, &raw);
  }
  ~KeysPassed() {
    if (is_raw_) ::tcsetattr(0, TCSADRAIN, &before_);
  }

 private:
  static void restore_and_die(int number) {
    ::tcsetattr(0, TCSANOW, &before_);
    ::signal(number, SIG_DFL);
    ::raise(number);
  }

  static inline termios before_{};
  const bool is_raw_;
};

bool write_to_own_streams(streams::Frame frame) {
  if (frame.kind == streams::FrameKind::error_data) write_patiently(2, frame.payload);
  return frame.kind != streams::FrameKind::data || write_patiently(1, frame.payload);
}

Result<int> carry_own_streams(JobStream& stream, RunInJob how) {
  sigset_t passed, before;
  ::sigemptyset(&passed);
  ::sigaddset(&passed, SIGWINCH);
  for (const int number : {SIGINT, SIGTERM, SIGQUIT, SIGUSR1, SIGUSR2}) {
    if (how.passes_signals) ::sigaddset(&passed, number);
  }
  ::pthread_sigmask(SIG_BLOCK, &passed, &before);
  const Fd signals(::signalfd(-1, &passed, SFD_CLOEXEC | SFD_NONBLOCK));
  if (how.has_terminal) ::kill(::getpid(), SIGWINCH);  // the size may have changed while the stream opened
  const KeysPassed keys(how.has_terminal && how.reads_input);
  int lost = 0;
  auto code = stream.carry(how.reads_input ? 0 : -1, signals.get(), [&](streams::Frame frame) {
    if (!write_to_own_streams(frame)) lost = errno;
    return lost == 0;
  });
  ::pthread_sigmask(SIG_SETMASK, &before, nullptr);
  if (lost != 0 && lost != EPIPE)
    return refusal(tr("the answer could not be written to standard output: {}", std::strerror(lost)));
  return code;
}

}  // namespace

Result<int> run_in_job(const DaemonAddress& address, const std::string& job, streams::StreamRequest request,
                       RunInJob how) {
  if (how.has_terminal) {
    const auto type = from_environment("TERM");
    request.terminal = size_of_terminal();
    request.variables.push_back("TERM=" + (type.empty() ? "dumb" : type));
  }
  if (::fcntl(0, F_GETFD) < 0) how.reads_input = false;  // stdin is closed, and the socket would become descriptor 0
  JobStream stream(address);
  if (how.outlives_breaks) request.lasting_name = std::to_string(std::random_device{}());
  if (auto opened = stream.open(job, request); !opened) {
    if (!how.outlives_breaks || !reattach(stream, address, job, request, opened.error())) return opened.error();
  }
  auto code = carry_own_streams(stream, how);
  while (!code && stream.is_lasting() && reattach(stream, address, job, request, code.error()))
    code = carry_own_streams(stream, how);
  if (!code) complain(code.error().text);
  // A script must not take output with a gap for a success.
  return !code || (*code == 0 && stream.lost_bytes() > 0 && !how.has_terminal) ? exit_stream_broken : *code;
}

}  // namespace hansa::client

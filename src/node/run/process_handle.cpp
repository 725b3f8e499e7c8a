#include "src/node/run/process_handle.hpp"

#include <fcntl.h>
#include <poll.h>
#include <pthread.h>
#include <signal.h>
#include <sys/eventfd.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cstring>

#include "src/base/os/subprocess.hpp"
#include "src/base/os/thread_name.hpp"

namespace hansa {
namespace {

// Leaves it unreaped. False for a process that is no child of ours.
bool wait_for_child(pid_t pid, int flags) {
  siginfo_t info{};
  return ::waitid(P_PID, static_cast<id_t>(pid), &info, WEXITED | WNOWAIT | flags) == 0;
}

// A process shows as a zombie as soon as its first thread has ended.
bool is_still_alive(pid_t pid, std::optional<std::uint64_t> start_ticks) {
  const auto facts = process_facts(pid);
  return facts && facts->start_ticks == start_ticks && (facts->state != 'Z' || facts->threads > 1);
}

void pause_for_ms(int ms) {
  ::poll(nullptr, 0, ms);
}

struct EndWatch {
  pid_t pid;
  bool is_child;
  std::optional<std::uint64_t> start_ticks;
  std::weak_ptr<Fd> end;
};

void* watch_for_end(void* argument) {
  name_this_thread("process watch");
  const std::unique_ptr<EndWatch> watch(static_cast<EndWatch*>(argument));
  if (!watch->is_child || !wait_for_child(watch->pid, 0)) {
    while (!watch->end.expired() && is_still_alive(watch->pid, watch->start_ticks)) pause_for_ms(250);
  }
  if (const auto end = watch->end.lock()) ::eventfd_write(end->get(), 1);
  return nullptr;
}

// Waits for a thread as open_patiently() does for a descriptor: a process that nobody watches would be lost.
void start_watching(EndWatch watch) {
  sigset_t all;
  ::sigfillset(&all);
  pthread_attr_t attributes;
  ::pthread_attr_init(&attributes);
  ::pthread_attr_setdetachstate(&attributes, PTHREAD_CREATE_DETACHED);
  ::pthread_attr_setstacksize(&attributes, std::size_t{256} << 10);
  ::pthread_attr_setsigmask_np(&attributes, &all);
  auto* const of_thread = new EndWatch(std::move(watch));
  for (pthread_t thread{}; ::pthread_create(&thread, &attributes, watch_for_end, of_thread) != 0;) pause_for_ms(10);
  ::pthread_attr_destroy(&attributes);
}

}  // namespace

// Not only ENOSYS means an old kernel: the filters of older container runtimes answer EPERM.
ProcessHandle::ProcessHandle(pid_t pid) {
  if (pid <= 0) return;
  is_child_ = wait_for_child(pid, WNOHANG);
  pidfd_ = open_patiently([pid] { return static_cast<int>(::syscall(SYS_pidfd_open, pid, 0)); });
  if (const auto facts = pidfd_.valid() ? std::nullopt : process_facts(pid)) start_ticks_ = facts->start_ticks;
  if (pidfd_.valid() || start_ticks_ || is_child_) pid_ = pid;
}

ProcessHandle::ProcessHandle(const ProcessIdentity& identity) : ProcessHandle(identity.pid) {
  if (!valid() || identity.boot != read_boot_id() || !is_still_alive(pid_, identity.start_ticks)) *this = {};
}

const Fd& ProcessHandle::end() const {
  if (pidfd_.valid() || !valid()) return pidfd_;
  if (!end_) {
    end_ = std::make_shared<Fd>(open_patiently([] { return ::eventfd(0, EFD_CLOEXEC); }));
    start_watching({pid_, is_child_, start_ticks_, end_});
  }
  return *end_;
}

void ProcessHandle::await_end() const {
  if (pollfd wait{.fd = pidfd_.get(), .events = POLLIN}; pidfd_.valid()) {
    ::poll(&wait, 1, -1);
  } else {
    while (is_still_alive(pid_, start_ticks_)) pause_for_ms(1);
  }
}

void ProcessHandle::signal(int number, std::optional<int> value) const {
  siginfo_t info{};
  info.si_signo = number;
  info.si_code = SI_QUEUE;
  info.si_pid = ::getpid();
  info.si_uid = ::getuid();
  info.si_value.sival_int = value.value_or(0);
  if (pidfd_.valid()) {
    ::syscall(SYS_pidfd_send_signal, pidfd_.get(), number, value ? &info : nullptr, 0);
  } else if (start_ticks_ ? is_still_alive(pid_, start_ticks_) : is_child_) {
    value ? ::sigqueue(pid_, number, info.si_value) : ::kill(pid_, number);
  }
}

// A child keeps its number until it is reaped.
int ProcessHandle::reap() const {
  siginfo_t info{};
  if (!is_child_ || ::waitid(P_PID, static_cast<id_t>(pid_), &info, WEXITED) != 0) return -1;
  return info.si_code == CLD_EXITED ? info.si_status : 128 + info.si_status;
}

Result<StartedWrapper> start_wrapper(const std::string& shim, const std::string& control_folder, bool waits,
                                     const std::string& mark) {
  int ends[2];
  if (::socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends) != 0)
    return internal_error(std::string("can't create a socket for a wrapper: ") + std::strerror(errno));
  StartedWrapper started{.notify = Fd(ends[0])};
  const Fd of_wrapper(ends[1]);
  ::fcntl(started.notify.get(), F_SETFL, O_NONBLOCK);
  // A request to stop must not kill a wrapper that is not ready for it.
  Subprocess wrapper{.file = shim,
                     .words = {"hansa-shim", control_folder, "3"},
                     .environment = std::vector<std::string>(),
                     .descriptors = {null_stream, null_stream, null_stream, of_wrapper.get()},
                     .blocks_signals = true};
  if (const char* path = std::getenv("PATH"))
    wrapper.environment = std::vector{std::string("PATH=") + path};  // for nvidia-smi
  if (!mark.empty()) wrapper.environment->push_back(mark);
  if (waits) wrapper.words.emplace_back("wait");
  started.pid = start_subprocess(wrapper);
  const int error = started.pid < 0 ? errno : 0;
  if (error != 0) return internal_error("the wrapper " + shim + " could not be started: " + std::strerror(error));
  started.handle = ProcessHandle(started.pid);
  if (started.handle.valid()) return started;
  const std::string why = std::strerror(errno);
  ::kill(started.pid, SIGKILL);  // our own child, not reaped yet: the number is still its own
  ::waitpid(started.pid, nullptr, 0);
  return internal_error("the wrapper could not be watched: " + why);
}

void release_wrapper(const Fd& notify, const std::string& problem) {
  write_all(notify.get(), problem + "\n");  // a wrapper that is gone needs no word
}

}  // namespace hansa

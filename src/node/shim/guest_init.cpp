#include "src/node/shim/guest_init.hpp"

#include <fcntl.h>
#include <poll.h>
#include <sched.h>
#include <signal.h>
#include <sys/prctl.h>
#include <sys/signalfd.h>
#include <sys/socket.h>
#include <sys/wait.h>

#include <algorithm>
#include <cstring>

#include "src/node/shim/namespaces.hpp"
#include "src/node/shim/outbound_network.hpp"
#include "src/node/shim/sandbox/guest_routes.hpp"

namespace hansa {
namespace {

// The signalfd works because this process inherits the wrapper's mask, in which all signals are blocked.
void reap_until_closed(int line) {
  sigset_t children;
  ::sigemptyset(&children);
  ::sigaddset(&children, SIGCHLD);
  pollfd waits[] = {{.fd = line, .events = POLLIN}, {.fd = ::signalfd(-1, &children, SFD_NONBLOCK), .events = POLLIN}};
  while (waits[0].revents == 0) {
    ::poll(waits, 2, -1);
    for (signalfd_siginfo signal{}; ::read(waits[1].fd, &signal, sizeof signal) > 0;) continue;
    while (::waitpid(-1, nullptr, WNOHANG) > 0) continue;
  }
}

// The body of the guest's init. The job can't inspect it, as it is root or has capabilities that the job lacks. Its own
// session keeps the job's signals away from it. It reports the errno of its setup, or 0, on the socket `line`.
[[noreturn]] void run_init(int line, int flags, uid_t uid, gid_t gid) {
  ::dup2(line, 0);
  ::closefrom(3);
  ::prctl(PR_SET_NAME, "hansa-guest");
  const bool is_ready = ::prctl(PR_SET_PDEATHSIG, SIGKILL) == 0 && ::setsid() > 0 &&
                        ((flags & CLONE_NEWUSER) == 0 || map_user(uid, gid)) &&
                        ((flags & CLONE_NEWNET) == 0 || bring_up_loopback());
  const int error = is_ready ? 0 : errno;
  if (::write(0, &error, sizeof error) > 0) reap_until_closed(0);
  if ((flags & CLONE_NEWPID) != 0) ::kill(-1, SIGKILL);  // reaches this namespace only
  while (::wait(nullptr) > 0) continue;
  ::_exit(0);
}

int namespaces_for(const RunIsolation& isolation) {
  const int flags =
      (isolation.own_processes ? CLONE_NEWPID : 0) | (isolation.network != GuestNetwork::host ? CLONE_NEWNET : 0);
  return flags != 0 && ::geteuid() != 0 ? flags | CLONE_NEWUSER : flags;
}

// Must not be inlined: the vfork child runs on this stack frame.
[[gnu::noinline]] pid_t start_adding(const GuestRoutes& routes, const GuestInit& init) {
  const pid_t child = ::vfork();
  if (child == 0) ::_exit(init.join() && add_routes(routes) ? 0 : std::max(errno, EPERM));
  return child;
}

Reason not_isolated(int error) {
  return {ReasonCode::isolation_failed, {{"error", std::strerror(error)}}};
}

}  // namespace

Reason GuestInit::start_process(const RunSpec& spec) {
  const int flags = namespaces_for(spec.isolation);
  if (flags == 0) return {};
  int ends[2];
  if (::socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends) != 0) return not_isolated(errno);
  line_ = Fd(ends[0]);
  const auto uid = ::geteuid();
  const auto gid = ::getegid();
  pid_ = fork_with(flags);
  if (pid_ == 0) run_init(ends[1], flags, uid, gid);
  int error = pid_ < 0 ? errno : ESRCH;
  ::close(ends[1]);
  if (::read(line_.get(), &error, sizeof error) <= 0 || error != 0) return not_isolated(error);
  return open_namespaces(flags) ? Reason() : not_isolated(errno);
}

Reason GuestInit::start(RunSpec& spec, int log) {
  auto& isolation = spec.isolation;
  auto problem = start_process(spec);
  if (!problem.empty() || isolation.network == GuestNetwork::host || isolation.network == GuestNetwork::none)
    return problem;
  isolation.network_helper = find_network_helper(isolation.network_helper);
  problem = connect_outbound(spec, pid_, network_);
  if (isolation.network == GuestNetwork::outbound) return problem;
  if (problem.empty()) return close_routes(isolation.reachable);
  write_all(log, "hansa: this job has no network: its host lacks a working slirp4netns, or access to /dev/net/tun\n");
  isolation.network = GuestNetwork::none;
  if (isolation.network_helper.empty()) return {};
  end();  // start afresh: a slow slirp4netns might still connect the old namespaces
  *this = {};
  return start_process(spec);
}

// Adds the routes in a child process, because the wrapper itself must stay outside the guest's namespaces.
Reason GuestInit::close_routes(const std::vector<std::string>& reachable) const {
  const auto routes = routes_for_guest(reachable);
  if (!routes) return not_isolated(errno);
  const pid_t child = start_adding(*routes, *this);
  int status = 0;
  if (child < 0 || ::waitpid(child, &status, 0) != child) return not_isolated(errno);
  return status == 0 ? Reason() : not_isolated(WIFEXITED(status) ? WEXITSTATUS(status) : EINTR);
}

// The user namespace first: it gives the right to join the others.
bool GuestInit::open_namespaces(int flags) {
  for (const auto& [flag, name] : {std::pair{CLONE_NEWUSER, "user"}, {CLONE_NEWPID, "pid"}, {CLONE_NEWNET, "net"}}) {
    if ((flags & flag) == 0) continue;
    const auto path = "/proc/" + std::to_string(pid_) + "/ns/" + name;
    if (!namespaces_.emplace_back(::open(path.c_str(), O_RDONLY | O_CLOEXEC)).valid()) return false;
  }
  return true;
}

bool GuestInit::join() const {
  for (const auto& each : namespaces_) {
    if (::setns(each.get(), 0) != 0) return false;
  }
  return true;
}

// Reaps every child, not only the init: the init can't finish exiting while its PID namespace has an unreaped process.
void GuestInit::end() {
  if (!exists()) return;
  ::shutdown(line_.get(), SHUT_RDWR);
  ::kill(pid_, SIGCONT);
  for (pid_t reaped = 0; reaped >= 0 && reaped != pid_;) reaped = ::wait(nullptr);
  pid_ = 0;
}

}  // namespace hansa

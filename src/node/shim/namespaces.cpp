#include "src/node/shim/namespaces.hpp"

#include <fcntl.h>
#include <net/if.h>
#include <netinet/in.h>
#include <sched.h>
#include <signal.h>
#include <sys/ioctl.h>
#include <sys/mount.h>
#include <sys/socket.h>
#include <sys/statvfs.h>
#include <sys/syscall.h>
#include <sys/wait.h>

#include <cstdio>
#include <cstring>

#include "src/base/os/fd.hpp"
#include "src/base/os/shared_with_children.hpp"

namespace hansa {
namespace {

bool write_kernel_file(const char* path, const char* text) {
  const Fd file(::open(path, O_WRONLY | O_CLOEXEC));
  return file.valid() && write_all(file.get(), text);
}

bool map_to_itself(const char* path, unsigned id) {
  char line[32];
  std::snprintf(line, sizeof line, "%u %u 1", id, id);
  return write_kernel_file(path, line);
}

struct NamespaceTrial {
  std::optional<ReasonId> failed = ReasonCode::process_not_created;
  int error = EAGAIN;
};

// With CLONE_NEWPID the steps run in a further child, because unshare() puts only children into the new PID namespace.
[[noreturn]] void run_trial(int flags, const std::function<std::optional<ReasonId>()>& steps, NamespaceTrial& trial) {
  auto failed = enter_user_namespace();
  if (!failed && flags != 0 && ::unshare(flags) != 0) failed = ReasonCode::isolation_failed;
  if (!failed && (flags & CLONE_NEWPID) != 0 && fork_with(0) != 0) {
    ::wait(nullptr);
  } else {
    trial.failed = failed ? failed : steps();
    trial.error = errno;
  }
  ::_exit(0);
}

}  // namespace

pid_t fork_with(int flags) {
  return static_cast<pid_t>(::syscall(SYS_clone, long{flags | SIGCHLD}, nullptr, nullptr, nullptr, nullptr));
}

// A kernel without the file `setgroups` (before 3.19) takes the maps as they are.
bool map_user(uid_t uid, gid_t gid) {
  return (write_kernel_file("/proc/self/setgroups", "deny") || errno == ENOENT) &&
         map_to_itself("/proc/self/uid_map", uid) && map_to_itself("/proc/self/gid_map", gid);
}

std::optional<ReasonId> enter_user_namespace() {
  const auto uid = ::geteuid();
  const auto gid = ::getegid();
  if (uid == 0) return std::nullopt;
  if (::unshare(CLONE_NEWUSER) != 0) return ReasonCode::namespace_not_created;
  if (!map_user(uid, gid)) return ReasonCode::user_not_mapped;
  return std::nullopt;
}

// Does nothing for root, which has no user namespace of its own: the limit would apply to the whole machine.
bool forbid_cgroup_namespaces() {
  if (::access("/proc/self/ns/cgroup", F_OK) != 0 && ::access("/proc/self/ns/mnt", F_OK) == 0)
    return true;  // Linux before 4.6 has no cgroup namespaces
  return ::geteuid() == 0 || write_kernel_file("/proc/sys/user/max_cgroup_namespaces", "0");
}

// The headers of older systems lack the last field of landlock_ruleset_attr.
bool forbid_foreign_sockets() {
  constexpr std::uint64_t scope_abstract_unix_socket = 1;
  const std::uint64_t attributes[] = {0, 0, scope_abstract_unix_socket};
  const Fd rules(static_cast<int>(::syscall(SYS_landlock_create_ruleset, attributes, sizeof attributes, 0)));
  return rules.valid() && ::syscall(SYS_landlock_restrict_self, rules.get(), 0) == 0;
}

// With 127.0.0.1 alone, getaddrinfo() takes IPv4 for missing (AI_ADDRCONFIG). It counts the address of a peer, so
// 127.0.0.2 becomes that. With a second address of its own, Open MPI would ignore loopback and find no interface.
bool bring_up_loopback() {
  const Fd socket(::socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0));
  ifreq request{};
  std::memcpy(request.ifr_name, "lo", sizeof "lo");
  request.ifr_flags = IFF_UP;
  if (!socket.valid() || ::ioctl(socket.get(), SIOCSIFFLAGS, &request) != 0) return false;
  const sockaddr_in peer{.sin_family = AF_INET, .sin_addr = {htonl(INADDR_LOOPBACK + 1)}};
  std::memcpy(&request.ifr_dstaddr, &peer, sizeof peer);
  return ::ioctl(socket.get(), SIOCSIFDSTADDR, &request) == 0;
}

// In a user namespace, the kernel refuses to drop the flags that a mount came with.
bool make_read_only(const char* path, unsigned long flags) {
  struct statvfs facts {};
  if (::statvfs(path, &facts) != 0) return false;
  flags |= facts.f_flag & (ST_NOSUID | ST_NODEV | ST_NOEXEC);
  return ::mount(nullptr, path, nullptr, MS_REMOUNT | MS_BIND | MS_RDONLY | flags, nullptr) == 0;
}

Reason try_in_namespaces(int flags, const std::function<std::optional<ReasonId>()>& steps) {
  const auto trial = share_with_children<NamespaceTrial>();
  const pid_t child = trial ? ::fork() : -1;
  if (child < 0) return {ReasonCode::process_not_created, {{"error", std::strerror(errno)}}};
  if (child == 0) run_trial(flags, steps, *trial);
  while (::waitpid(child, nullptr, 0) < 0 && errno == EINTR) continue;
  const auto [failed, error] = *trial;
  if (!failed) return {};
  // Here ENOSPC means that a limit on namespaces is reached; strerror() would suggest a full disk.
  const char* limit = "a limit such as user.max_mnt_namespaces or user.max_user_namespaces (sysctl) is reached";
  return {*failed, {{"error", error == ENOSPC ? limit : std::strerror(error)}}};
}

}  // namespace hansa

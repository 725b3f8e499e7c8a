#include "src/node/shim/outbound_network.hpp"

#include <fcntl.h>
#include <poll.h>
#include <sched.h>
#include <sys/mount.h>
#include <sys/resource.h>
#include <sys/socket.h>

#include <cstring>

#include "src/base/os/find_program.hpp"
#include "src/base/os/subprocess.hpp"
#include "src/base/os/words.hpp"
#include "src/node/run/search_paths.hpp"
#include "src/node/shim/run_cgroups.hpp"

namespace hansa {
namespace {

// slirp4netns's --enable-sandbox needs root. With --netns-type=path it does not try to enter a user namespace.
std::vector<std::string> helper_words(const std::string& helper, pid_t init) {
  std::vector<std::string> words{
      helper,         "--configure", "--mtu=65520", "--disable-host-loopback", "--enable-seccomp",
      "--ready-fd=3", "--exit-fd=4"};
  if (::geteuid() == 0) {
    words.insert(words.end(), {"--enable-sandbox", "--netns-type=path", "/proc/" + std::to_string(init) + "/ns/net"});
  } else {
    words.push_back(std::to_string(init));
  }
  words.emplace_back("tap0");
  return words;
}

// The sandbox of slirp4netns 1.2 unmounts all that it sees. Below a shared mount, that would reach the machine.
bool stop_mount_propagation() {
  return ::unshare(CLONE_NEWNS) == 0 && ::mount(nullptr, "/", nullptr, MS_REC | MS_SLAVE, nullptr) == 0;
}

// slirp4netns runs in the job's cgroups. Its own session keeps the signals for the job away from it.
void start_network_helper(const RunSpec& spec, pid_t init, int line) {
  const auto cgroups = process_files(spec.cgroups);
  const auto prepare = [&] {
    ::setpriority(PRIO_PROCESS, 0, spec.nice);
    if ((::geteuid() == 0 && !stop_mount_propagation()) || !enter_cgroups(cgroups)) ::_exit(127);
  };
  start_subprocess({.file = spec.isolation.network_helper,
                    .words = helper_words(spec.isolation.network_helper, init),
                    .descriptors = {null_stream, null_stream, null_stream, line, line},
                    .blocks_signals = true,
                    .before_exec = prepare});
}

}  // namespace

std::string find_network_helper(const std::string& known) {
  if (!Fd(::open("/dev/net/tun", O_RDWR | O_CLOEXEC)).valid()) return {};
  if (::access(known.c_str(), X_OK) == 0) return known;
  return find_program("slirp4netns", from_environment("PATH") + ":" + std::string(default_path));
}

Reason connect_outbound(const RunSpec& spec, pid_t init, Fd& line) {
  constexpr int patience_ms = 30'000;
  if (spec.isolation.network_helper.empty())
    return {ReasonCode::isolation_failed, {{"error", "slirp4netns or /dev/net/tun is missing"}}};
  int ends[2];
  if (::socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends) != 0)
    return {ReasonCode::isolation_failed, {{"error", std::strerror(errno)}}};
  line = Fd(ends[0]);
  start_network_helper(spec, init, ends[1]);
  ::close(ends[1]);
  pollfd ready{.fd = line.get(), .events = POLLIN};
  if (char byte = 0; ::poll(&ready, 1, patience_ms) == 1 && ::read(line.get(), &byte, 1) == 1) return {};
  return {ReasonCode::isolation_failed, {{"error", spec.isolation.network_helper + " did not start"}}};
}

}  // namespace hansa

#include "src/clients/command/http/connections.hpp"

#include <arpa/inet.h>
#include <fcntl.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/socket.h>
#include <unistd.h>

#include <cerrno>
#include <chrono>
#include <cstdlib>
#include <cstring>
#include <filesystem>
#include <thread>

#include "hansa/types/translation.hpp"
#include "src/base/os/helper_path.hpp"
#include "src/base/os/socket_machine.hpp"
#include "src/base/os/start_mark.hpp"
#include "src/base/os/subprocess.hpp"
#include "src/base/os/unix_socket.hpp"

namespace hansa::client {
namespace {

constexpr auto launch_takes_max = std::chrono::seconds(5);  // from a daemon's launch to its "starting" mark
constexpr auto start_takes_max = std::chrono::minutes(2);

int open_unix_now(const std::string& path) {
  return unix_socket_at(path, ::connect).release();
}

// A daemon that was just started may not have its socket yet, or may not listen yet. But if the folder has neither a
// socket nor a hansad.toml, no daemon will come.
bool may_come_soon(const std::string& path, int error) {
  if (error == ECONNREFUSED) return other_machine_of(path).empty();
  std::error_code ignored;
  return error == ENOENT &&
         std::filesystem::exists(std::filesystem::path(path).replace_filename("hansad.toml"), ignored);
}

// The inherited descriptor if HANSA_CA_FILE is like /dev/fd/63, as a shell's <(…) makes it; otherwise -1.
int descriptor_of_authorities() {
  const char* file = std::getenv("HANSA_CA_FILE");
  const std::filesystem::path path = file ? file : "";
  if (path.parent_path() != "/dev/fd" && path.parent_path() != "/proc/self/fd") return -1;
  const auto number = static_cast<int>(std::strtol(path.filename().c_str(), nullptr, 10));
  return ::fcntl(number, F_GETFD) == 0 ? number : -1;
}

}  // namespace

int open_unix(const std::string& path, Patience patience) {
  constexpr auto pause = std::chrono::milliseconds(20);
  const auto begun = std::chrono::steady_clock::now();
  int fd = open_unix_now(path);
  if (patience == Patience::none) return fd;
  // A starting daemon leaves a mark until its socket is open. So connect once more after the mark has disappeared.
  for (bool is_expected = true; fd < 0 && is_expected; fd = open_unix_now(path)) {
    const int error = errno;
    const auto waited = std::chrono::steady_clock::now() - begun;
    is_expected =
        is_daemon_starting(path) ? waited < start_takes_max : waited < launch_takes_max && may_come_soon(path, error);
    if (is_expected) std::this_thread::sleep_for(pause);
  }
  return fd;
}

int open_tcp(const std::string& host, std::uint16_t port) {
  sockaddr_in v4{};
  sockaddr_in6 v6{};
  v4.sin_family = AF_INET;
  v4.sin_port = htons(port);
  v6.sin6_family = AF_INET6;
  v6.sin6_port = htons(port);
  const bool is_v4 = inet_pton(AF_INET, host.c_str(), &v4.sin_addr) == 1;
  if (!is_v4 && inet_pton(AF_INET6, host.c_str(), &v6.sin6_addr) != 1) {
    errno = EINVAL;
    return -1;
  }
  const int fd = socket(is_v4 ? AF_INET : AF_INET6, SOCK_STREAM | SOCK_CLOEXEC, 0);
  const int connected = is_v4 ? connect(fd, reinterpret_cast<sockaddr*>(&v4), sizeof v4)
                              : connect(fd, reinterpret_cast<sockaddr*>(&v6), sizeof v6);
  const int yes = 1;
  if (connected == 0) {
    setsockopt(fd, IPPROTO_TCP, TCP_NODELAY, &yes, sizeof yes);
    return fd;
  }
  const int why = errno;
  if (fd >= 0) close(fd);
  errno = why;
  return -1;
}

Result<Fd> listen_on_loopback(std::uint16_t& port) {
  Fd listener(::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0));
  const int on = 1;
  const timeval patience{.tv_sec = 60};
  ::setsockopt(listener.get(), SOL_SOCKET, SO_REUSEADDR, &on, sizeof on);
  ::setsockopt(listener.get(), SOL_SOCKET, SO_SNDTIMEO, &patience, sizeof patience);
  ::setsockopt(listener.get(), IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
  sockaddr_in address{.sin_family = AF_INET, .sin_port = htons(port), .sin_addr = {htonl(INADDR_LOOPBACK)}};
  auto* plain = reinterpret_cast<sockaddr*>(&address);
  socklen_t size = sizeof address;
  if (::bind(listener.get(), plain, size) != 0 || ::listen(listener.get(), SOMAXCONN) != 0 ||
      ::getsockname(listener.get(), plain, &size) != 0)
    return refusal(
        tr("can't listen on port {} ({}): choose another one with --port", std::to_string(port), std::strerror(errno)));
  port = ntohs(address.sin_port);
  return listener;
}

int open_tls(const std::string& host, std::uint16_t port, pid_t& helper) {
  int ends[2] = {-1, -1};
  if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends) != 0) return -1;
  Fd ours(ends[0]);
  const Fd theirs(ends[1]);
  Subprocess program{.words = {helper_path("hansa-tls"), host, std::to_string(port)},
                     .descriptors = {theirs.get(), null_stream, STDERR_FILENO}};
  if (const int authorities = descriptor_of_authorities(); authorities > STDERR_FILENO) {
    program.descriptors.resize(static_cast<std::size_t>(authorities), null_stream);
    program.descriptors.push_back(authorities);
  }
  helper = start_subprocess(program);
  return helper > 0 ? ours.release() : -1;
}

}  // namespace hansa::client

// TCP between the daemon and its nodes. Addresses are numbers, "10.0.0.7:7702" or "[fd00::7]:7702": pods may lack DNS.
// It needs nothing but libc, so that the loader stays small.
#pragma once

#include <arpa/inet.h>
#include <netinet/tcp.h>
#include <sys/socket.h>

#include <charconv>
#include <cstdint>
#include <optional>
#include <string_view>

#include "src/base/os/fd.hpp"

namespace hansa {

// The first byte of a connection to the daemon.
inline constexpr char asks_for_program = 'P', opens_channel = 'C';

struct TcpAddress {
  union {
    sockaddr any;
    sockaddr_in v4;
    sockaddr_in6 v6{};
  };

  socklen_t size() const { return any.sa_family == AF_INET ? sizeof v4 : sizeof v6; }
  std::uint16_t port() const { return ntohs(any.sa_family == AF_INET ? v4.sin_port : v6.sin6_port); }
  void set_port(std::uint16_t port) { (any.sa_family == AF_INET ? v4.sin_port : v6.sin6_port) = htons(port); }
};

inline std::optional<TcpAddress> parse_tcp_address(std::string_view text) {
  const auto colon = text.rfind(':');
  std::uint16_t port = 0;
  char host[INET6_ADDRSTRLEN] = {};
  if (colon == text.npos || colon < 2 || colon >= sizeof host) return std::nullopt;
  if (std::from_chars(text.data() + colon + 1, text.data() + text.size(), port).ec != std::errc{}) return std::nullopt;
  const bool is_v6 = text.front() == '[';
  text.copy(host, is_v6 ? colon - 2 : colon, is_v6 ? 1 : 0);
  TcpAddress address;
  address.any.sa_family = is_v6 ? AF_INET6 : AF_INET;
  void* const number = is_v6 ? static_cast<void*>(&address.v6.sin6_addr) : &address.v4.sin_addr;
  if (::inet_pton(address.any.sa_family, host, number) != 1) return std::nullopt;
  address.set_port(port);
  return address;
}

// Sets how long a connect, read or write may stall. With 0 it waits until TCP keep-alive finds the peer gone.
inline void set_socket_timeout(int socket, int seconds) {
  const timeval time{.tv_sec = seconds, .tv_usec = 0};
  const int on = 1, idle_s = 60;
  ::setsockopt(socket, SOL_SOCKET, SO_RCVTIMEO, &time, sizeof time);
  ::setsockopt(socket, SOL_SOCKET, SO_SNDTIMEO, &time, sizeof time);
  ::setsockopt(socket, SOL_SOCKET, SO_KEEPALIVE, &on, sizeof on);
  ::setsockopt(socket, IPPROTO_TCP, TCP_KEEPIDLE, &idle_s, sizeof idle_s);
  ::setsockopt(socket, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
}

// On failure, connect_tcp() and listen_tcp() return an invalid descriptor with errno set.
inline Fd connect_tcp(const TcpAddress& address, int patience_s = 3) {
  Fd socket(::socket(address.any.sa_family, SOCK_STREAM | SOCK_CLOEXEC, 0));
  set_socket_timeout(socket.get(), patience_s);
  if (::connect(socket.get(), &address.any, address.size()) != 0) return {};
  set_socket_timeout(socket.get(), 20);
  return socket;
}

inline Fd listen_tcp(const TcpAddress& address) {
  Fd socket(::socket(address.any.sa_family, SOCK_STREAM | SOCK_CLOEXEC, 0));
  const int on = 1;
  ::setsockopt(socket.get(), SOL_SOCKET, SO_REUSEADDR, &on, sizeof on);
  if (::bind(socket.get(), &address.any, address.size()) != 0 || ::listen(socket.get(), SOMAXCONN) != 0) return {};
  return socket;
}

inline bool send_exactly(int socket, const void* bytes, std::size_t size) {
  for (const auto* at = static_cast<const char*>(bytes); size > 0;) {
    const auto count = ::send(socket, at, size, MSG_NOSIGNAL);
    if (count < 0 && errno == EINTR) continue;
    if (count <= 0) return false;
    at += count;
    size -= static_cast<std::size_t>(count);
  }
  return true;
}

inline bool receive_exactly(int socket, void* bytes, std::size_t size) {
  for (auto* at = static_cast<char*>(bytes); size > 0;) {
    const auto count = ::recv(socket, at, size, 0);
    if (count < 0 && errno == EINTR) continue;
    if (count <= 0) return false;
    at += count;
    size -= static_cast<std::size_t>(count);
  }
  return true;
}

}  // namespace hansa

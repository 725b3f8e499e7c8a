#include "src/site/transport/tunnel.hpp"

#include <netdb.h>
#include <netinet/tcp.h>
#include <sys/socket.h>
#include <sys/un.h>

#include <array>
#include <tuple>

#include "messages/links.hpp"

namespace hansa::transport {
namespace {

constexpr int socket_flags = SOCK_CLOEXEC | SOCK_NONBLOCK;

// Binding without a name makes the kernel choose a unique abstract name.
Fd open_entrance() {
  Fd fd(::socket(AF_UNIX, SOCK_STREAM | socket_flags, 0));
  const sockaddr any{.sa_family = AF_UNIX, .sa_data = {}};
  if (::bind(fd.get(), &any, sizeof any.sa_family) != 0 || ::listen(fd.get(), 8) != 0) throw zmq::error_t();
  return fd;
}

// A failure to connect shows at the first write.
Fd begin_to_connect(const std::string& address, std::chrono::milliseconds timeout) {
  const auto colon = address.rfind(':');
  auto host = address.substr(0, colon).substr(std::string_view("tcp://").size());
  if (host.starts_with('[')) host = host.substr(1, host.size() - 2);
  addrinfo hints{}, *found = nullptr;
  hints.ai_flags = AI_NUMERICHOST | AI_NUMERICSERV;
  if (::getaddrinfo(host.c_str(), address.c_str() + colon + 1, &hints, &found) != 0) throw zmq::error_t(EINVAL);
  const std::unique_ptr<addrinfo, void (*)(addrinfo*)> owner(found, ::freeaddrinfo);
  Fd fd(::socket(found->ai_family, SOCK_STREAM | socket_flags, 0));
  if (!fd.valid()) throw zmq::error_t();
  const int on = 1, timeout_ms = static_cast<int>(timeout.count());
  ::setsockopt(fd.get(), IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
  ::setsockopt(fd.get(), IPPROTO_TCP, TCP_USER_TIMEOUT, &timeout_ms, sizeof timeout_ms);
  std::ignore = ::connect(fd.get(), found->ai_addr, found->ai_addrlen);
  return fd;
}

// Writes as much as the socket takes. Returns false if the connection is broken.
bool write_some(const Fd& to, std::string& bytes) {
  while (!bytes.empty()) {
    const auto sent = ::send(to.get(), bytes.data(), bytes.size(), MSG_NOSIGNAL);
    if (sent < 0) return errno == EAGAIN;
    bytes.erase(0, static_cast<std::size_t>(sent));
  }
  return true;
}

}  // namespace

Tunnel::Tunnel(Reactor& reactor, Lane lane, const Proxy& proxy, const std::string& address, const std::string& endpoint)
    : reactor_(reactor),
      lane_(lane),
      handshake_(proxy, endpoint),
      failure_(ReasonCode::proxy_silent, {{"proxy", proxy.endpoint}, {"endpoint", endpoint}}),
      entrance_(open_entrance()),
      outer_(begin_to_connect(address, heartbeat_of(reactor.timing, lane).timeout)) {
  reactor_.poller.add_stream(entrance_.get(), *this, lane_);
  reactor_.poller.add_stream(outer_.get(), *this, lane_);
}

Tunnel::~Tunnel() {
  for (Fd* fd : {&entrance_, &inner_, &outer_}) close(*fd);
}

std::string Tunnel::entrance() const {
  sockaddr_un name{};
  socklen_t size = sizeof name;
  ::getsockname(entrance_.get(), reinterpret_cast<sockaddr*>(&name), &size);
  return std::string("ipc://@") + (name.sun_path + 1);
}

bool Tunnel::serve() {
  if (entrance_.valid()) let_in();
  if (!inner_.valid()) return false;
  shake_hands();
  bool more = handshake_.is_done() && copy(outer_, inwards_, inner_);
  more = (handshake_.is_done() && copy(inner_, outwards_, outer_)) || more;
  if (more || !has_ended_) return more;
  close(inner_);
  close(outer_);
  return false;
}

void Tunnel::let_in() {
  while (true) {
    Fd caller(::accept4(entrance_.get(), nullptr, nullptr, socket_flags));
    if (!caller.valid()) return;
    ucred who{};
    socklen_t size = sizeof who;
    if (::getsockopt(caller.get(), SOL_SOCKET, SO_PEERCRED, &who, &size) != 0 || who.pid != ::getpid()) continue;
    close(entrance_);
    inner_ = std::move(caller);
    return reactor_.poller.add_stream(inner_.get(), *this, lane_);
  }
}

void Tunnel::shake_hands() {
  while (!handshake_.is_done() && !has_ended_) {
    outwards_ += handshake_.take_output();
    char byte = 0;
    const auto got = write_some(outer_, outwards_) ? ::recv(outer_.get(), &byte, 1, 0) : 0;
    if (got < 0 && errno == EAGAIN) return;
    const auto heard = got > 0 ? handshake_.hear(byte) : success();
    if (!heard) failure_ = reason_of(heard.error());
    has_ended_ = got <= 0 || !heard;
  }
}

// Copies one buffer. Returns true if more data may be ready at once.
bool Tunnel::copy(const Fd& from, std::string& waiting, const Fd& to) {
  if (!write_some(to, waiting)) has_ended_ = true;
  if (!waiting.empty()) return false;
  std::array<char, 65'536> buffer;
  const auto got = ::recv(from.get(), buffer.data(), buffer.size(), 0);
  if (got == 0 || (got < 0 && errno != EAGAIN)) has_ended_ = true;
  if (got > 0) waiting.assign(buffer.data(), static_cast<std::size_t>(got));
  return got > 0;
}

void Tunnel::close(Fd& fd) {
  if (fd.valid()) reactor_.poller.remove(fd.get(), *this);
  fd.reset();
}

std::string first_hop(const Reactor& reactor, const std::string& endpoint) {
  const auto* proxy = reactor.proxies.to(endpoint);
  return proxy != nullptr ? proxy->endpoint : endpoint;
}

std::unique_ptr<Tunnel> connect_socket(Reactor& reactor, zmq::socket_t& socket, Lane lane, const std::string& endpoint,
                                       const std::string& address) {
  const auto* proxy = reactor.proxies.to(endpoint);
  auto tunnel = proxy != nullptr ? std::make_unique<Tunnel>(reactor, lane, *proxy, address, endpoint) : nullptr;
  socket.set(zmq::sockopt::ipv6, address.contains('['));
  socket.connect(tunnel ? tunnel->entrance() : address);
  return tunnel;
}

}  // namespace hansa::transport

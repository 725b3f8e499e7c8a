#include "src/site/enrolment/enrolment_client.hpp"

#include <fcntl.h>
#include <netdb.h>
#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <cstring>
#include <memory>
#include <optional>
#include <utility>

#include "messages/federation.hpp"
#include "messages/links.hpp"
#include "protocol/wire/codec.hpp"
#include "src/base/keys/key_text.hpp"
#include "src/site/config/addresses.hpp"
#include "src/site/enrolment/sealed.hpp"

namespace hansa::enrolment {
namespace {

using SteadyClock = std::chrono::steady_clock;

// Limits each wait for the network.
struct WaitLimit {
  std::chrono::milliseconds span;
  GivesUp gives_up;
};

bool becomes_ready(pollfd one, SteadyClock::time_point until, const GivesUp& gives_up) {
  constexpr std::chrono::milliseconds slice{100};
  while (!gives_up || !gives_up()) {
    const auto left = std::chrono::duration_cast<std::chrono::milliseconds>(until - SteadyClock::now());
    if (left.count() <= 0) return false;
    const int ready = ::poll(&one, 1, static_cast<int>(std::min(left, slice).count()));
    if (ready != 0) return ready == 1;
  }
  return false;
}

// A connection with a time by which all must be over.
class Line {
 public:
  Line(int fd, const WaitLimit& limit) : fd_(fd), until_(SteadyClock::now() + limit.span), gives_up_(limit.gives_up) {}
  ~Line() {
    if (fd_ >= 0) ::close(fd_);
  }
  Line(const Line&) = delete;
  Line& operator=(const Line&) = delete;
  int release() { return std::exchange(fd_, -1); }

  bool wait(short events) const { return becomes_ready({fd_, events, 0}, until_, gives_up_); }
  bool send(std::string_view bytes) const {
    while (!bytes.empty()) {
      if (!wait(POLLOUT)) return false;
      const auto sent = ::send(fd_, bytes.data(), bytes.size(), MSG_NOSIGNAL);
      if (sent < 0 && errno != EAGAIN && errno != EINTR) return false;
      if (sent > 0) bytes.remove_prefix(static_cast<std::size_t>(sent));
    }
    return true;
  }
  bool receive(std::string& into, std::size_t size) const {
    into.clear();
    std::array<char, 4'096> buffer{};
    while (into.size() < size) {
      if (!wait(POLLIN)) return false;
      const auto got = ::recv(fd_, buffer.data(), std::min(buffer.size(), size - into.size()), 0);
      if (got == 0 || (got < 0 && errno != EAGAIN && errno != EINTR)) return false;
      if (got > 0) into.append(buffer.data(), static_cast<std::size_t>(got));
    }
    return true;
  }

 private:
  int fd_;
  SteadyClock::time_point until_;
  GivesUp gives_up_;
};

struct FreeAddresses {
  void operator()(addrinfo* list) const { freeaddrinfo(list); }
};

// A descriptor; else nothing, with the error's number in `failed`.
std::optional<int> dial(const addrinfo& address, const WaitLimit& limit, int& failed) {
  const int fd = ::socket(address.ai_family, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
  failed = fd >= 0 && ::connect(fd, address.ai_addr, address.ai_addrlen) == 0 ? 0 : errno;
  if (fd >= 0 && failed == EINPROGRESS) {
    socklen_t size = sizeof failed;
    if (!becomes_ready({fd, POLLOUT, 0}, SteadyClock::now() + limit.span, limit.gives_up)) {
      failed = ETIMEDOUT;
    } else if (getsockopt(fd, SOL_SOCKET, SO_ERROR, &failed, &size) != 0) {
      failed = errno;
    }
  }
  if (failed == 0) return fd;
  if (fd >= 0) ::close(fd);
  return std::nullopt;
}

// A descriptor, or why there is none. A name may have several addresses, of which some can't be reached from here.
Result<int> connect_to(const std::string& text, const WaitLimit& limit) {
  const auto endpoint = parse_endpoint(text);
  if (!endpoint) return endpoint.error();
  auto host = endpoint->host;
  if (host.starts_with('[')) host = host.substr(1, host.size() - 2);
  addrinfo hints{};
  hints.ai_socktype = SOCK_STREAM;
  addrinfo* found = nullptr;
  if (const int code = getaddrinfo(host.c_str(), std::to_string(endpoint->port).c_str(), &hints, &found); code != 0) {
    return unreachable(text + ": " + gai_strerror(code));
  }
  const std::unique_ptr<addrinfo, FreeAddresses> list(found);
  int failed = EHOSTUNREACH;
  for (const auto* each = list.get(); each != nullptr; each = each->ai_next) {
    if (const auto fd = dial(*each, limit, failed)) return *fd;
  }
  return unreachable(text + ": " + std::strerror(failed));
}

Result<int> connect_to(const std::string& endpoint, const WaitLimit& limit, const Proxies& proxies) {
  const auto* proxy = proxies.to(endpoint);
  if (proxy == nullptr) return connect_to(endpoint, limit);
  const Reason silent(ReasonCode::proxy_silent, {{"proxy", proxy->endpoint}, {"endpoint", endpoint}});
  const auto fd = connect_to(proxy->endpoint, limit);
  if (!fd) return unreachable(silent);
  Line line(*fd, limit);
  for (ProxyHandshake handshake(*proxy, endpoint); !handshake.is_done();) {
    std::string byte;
    if (!line.send(handshake.take_output()) || !line.receive(byte, 1)) return unreachable(silent);
    if (const auto heard = handshake.hear(byte[0]); !heard) return heard.error();
  }
  return line.release();
}

Error cut_short(const InvitationLine& line, const std::string& endpoint) {
  return unreachable({ReasonCode::join_connection_closed, {{"site", line.sponsor.value}, {"endpoint", endpoint}}});
}

Result<Enrolled> ask_at(const InvitationLine& line, const std::string& endpoint, const Line& server,
                        const SignedEnrolment& request) {
  std::string heard;
  if (!server.receive(heard, greeting_bytes)) return cut_short(line, endpoint);
  const auto federation = read_greeting(heard);
  if (!federation) return unreachable({ReasonCode::join_wrong_server, {{"endpoint", endpoint}}});
  if (*federation != line.federation) {
    return refusal(
        {ReasonCode::join_other_federation,
         {{"federation", key_text(*federation).substr(0, 16)}, {"endpoint", endpoint}, {"site", line.sponsor.value}}});
  }
  const auto keys = make_asker_keys();
  if (!server.send(frame(seal_question(encode(request), keys, line.sponsor_key)))) return cut_short(line, endpoint);
  if (!server.receive(heard, 4)) return cut_short(line, endpoint);
  std::size_t size = 0;
  for (std::size_t i = 0; i < 4; ++i) size |= std::size_t{static_cast<unsigned char>(heard[i])} << (8 * i);
  if (size > answer_bytes_max || !server.receive(heard, size)) return cut_short(line, endpoint);
  const auto plain = open_answer(heard, keys, line.sponsor_key);
  if (!plain) return corrupt({ReasonCode::join_answer_forged, {{"endpoint", endpoint}, {"site", line.sponsor.value}}});
  return decode<Enrolled>(*plain);
}

}  // namespace

Status can_connect(const std::string& endpoint, int within_ms, const Proxies& proxies, const GivesUp& gives_up) {
  const auto fd = connect_to(endpoint, {std::chrono::milliseconds(within_ms), gives_up}, proxies);
  if (!fd) return fd.error();
  ::close(*fd);
  return success();
}

Result<Enrolled> request_enrolment(const InvitationLine& line, const SignedEnrolment& request, const Proxies& proxies,
                                   const GivesUp& gives_up) {
  std::string tried;
  for (const auto& endpoint : line.endpoints) {
    const auto fd = connect_to(endpoint, {std::chrono::seconds(3), gives_up}, proxies);
    if (!fd && proxies.to(endpoint) != nullptr && &endpoint == &line.endpoints.back()) return fd.error();
    if (!fd) {
      tried += (tried.empty() ? "" : "; ") + fd.error().text;
      continue;
    }
    const Line server(*fd, {std::chrono::seconds(10), gives_up});
    return ask_at(line, endpoint, server, request);
  }
  return unreachable({ReasonCode::join_no_connection, {{"site", line.sponsor.value}, {"tried", tried}}});
}

}  // namespace hansa::enrolment

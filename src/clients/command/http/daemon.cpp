#include "src/clients/command/http/daemon.hpp"

#include <arpa/inet.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <charconv>
#include <cstdlib>
#include <cstring>
#include <utility>

#include "hansa/types/ids.hpp"
#include "hansa/types/old_sentences.hpp"
#include "hansa/types/translation.hpp"
#include "messages/notes.hpp"
#include "src/base/os/socket_machine.hpp"
#include "src/clients/command/http/connections.hpp"
#include "src/clients/command/http/outgoing_text.hpp"
#include "src/clients/command/http/problem.hpp"
#include "src/clients/command/http/response_reader.hpp"

namespace hansa::client {
namespace {

constexpr long silence_s_max = 400;  // a long poll is answered after 300 s

Error bad_url(const std::string& url) {
  return usage_error(tr(
      "HANSA_URL '{}' is not the address of a daemon: write https://HOST[:PORT][/PATH], or http://127.0.0.1:PORT for "
      "this machine or a tunnel",
      url));
}

bool is_host_name(std::string_view host) {
  return !host.empty() && host.size() < 254 && host.front() != '-' &&
         std::all_of(host.begin(), host.end(), [](unsigned char c) { return std::isalnum(c) || c == '-' || c == '.'; });
}

// The daemon's own problems are JSON.
bool is_proxys_failure(const Reply& reply) {
  return reply.status >= 502 && reply.status <= 504 && !reply.body.starts_with('{');
}

// As a request line can hold it.
bool is_url_path(std::string_view path) {
  return std::all_of(path.begin(), path.end(), [](unsigned char c) { return c > ' ' && c < 0x7f && c != '?'; });
}

// "taihu.example", "127.0.0.1:7780", "[::1]:7780".
bool read_authority(DaemonAddress& address) {
  const auto& text = address.authority;
  const auto colon = text.ends_with(']') ? std::string::npos : text.rfind(':');
  address.port = address.tls ? 443 : 80;
  if (colon != std::string::npos) {
    const auto [end, error] = std::from_chars(text.data() + colon + 1, text.data() + text.size(), address.port);
    if (error != std::errc{} || end != text.data() + text.size()) return false;
  }
  address.host = text.substr(0, colon);
  if (address.host.starts_with('[') && address.host.ends_with(']'))
    address.host = address.host.substr(1, address.host.size() - 2);
  if (address.host == "localhost" && !address.tls) address.host = "127.0.0.1";
  in6_addr probe{};
  const bool numeric =
      inet_pton(AF_INET, address.host.c_str(), &probe) == 1 || inet_pton(AF_INET6, address.host.c_str(), &probe) == 1;
  return numeric || (address.tls && is_host_name(address.host));
}

}  // namespace

std::string DaemonAddress::text() const {
  if (!socket_path.empty()) return socket_path;
  return (tls ? "https://" : "http://") + authority + path;
}

Result<DaemonAddress> find_daemon(const std::string& socket, const std::string& url, const std::string& token) {
  DaemonAddress address;
  if (!socket.empty() || url.empty()) {
    address.socket_path = socket.empty() ? std::string(system_socket) : socket;
    return address;
  }
  address.tls = url.starts_with("https://");
  if (!address.tls && !url.starts_with("http://")) return bad_url(url);
  auto rest = url.substr(url.find("//") + 2);
  rest.resize(std::min(rest.size(), rest.find('#')));  // of an address that was copied from the browser
  while (rest.ends_with('/')) rest.pop_back();
  address.authority = rest.substr(0, rest.find('/'));
  address.path = rest.substr(address.authority.size());
  if (!read_authority(address) || !is_url_path(address.path)) return bad_url(url);
  address.token = token;
  return address;
}

Daemon::Daemon(DaemonAddress address, const Args* command_line)
    : address_(std::move(address)),
      command_line_(command_line),
      responses_(std::make_unique<ResponseReader>([this](std::string& bytes) { return receive_more(bytes); })) {}

Daemon::~Daemon() {
  disconnect();
}

void Daemon::disconnect() {
  if (fd_ >= 0) close(fd_);
  fd_ = -1;
  if (helper_ > 0) waitpid(helper_, nullptr, 0);  // it ends with its socket
  helper_ = 0;
  responses_->reset();
}

Error Daemon::unreachable_now(const std::string& why) const {
  return unreachable(
      tr("no daemon answers at {} ({}): start hansad there, or name another daemon with "
         "HANSA_SOCKET, or HANSA_URL and HANSA_TOKEN",
         address_.text(), why));
}

Status Daemon::connect() {
  if (fd_ >= 0) return success();
  const auto& at = address_;
  fd_ = !at.socket_path.empty() ? open_unix(at.socket_path, has_answered_ ? Patience::none : Patience::for_a_start)
        : at.tls                ? open_tls(at.host, at.port, helper_)
                                : open_tcp(at.host, at.port);
  if (const int error = errno; fd_ < 0) {
    const auto machine = error == ECONNREFUSED && !at.socket_path.empty() ? other_machine_of(at.socket_path) : "";
    if (machine.empty()) return unreachable_now(std::strerror(error));
    return unreachable(
        tr("the daemon of {} was started on the machine {}, and its socket works only there: log in there, or set "
           "HANSA_URL and HANSA_TOKEN",
           at.socket_path, machine));
  }
  const timeval silence{.tv_sec = silence_s_max, .tv_usec = 0};
  setsockopt(fd_, SOL_SOCKET, SO_RCVTIMEO, &silence, sizeof silence);
  return at.tls ? hear_of_handshake() : success();
}

// The helper's first line says how the handshake went.
Status Daemon::hear_of_handshake() {
  std::string line;
  char next = 0;
  while (line.size() < 1'024 && recv(fd_, &next, 1, 0) == 1 && next != '\n') line += next;
  if (next == '\n' && line == "ok") return success();
  disconnect();
  if (line.empty()) return unreachable_now(tr("hansa-tls did not start: install it in the folder of hansa"));
  return unreachable(tr("can't connect to {}: {}", address_.text(), to_local_text(recognised(line, notes_messages))));
}

// False when the other side reads no more; it may have answered before that.
bool Daemon::send_all(const std::string& head, std::string_view body) {
  iovec parts[2] = {{const_cast<char*>(head.data()), head.size()}, {const_cast<char*>(body.data()), body.size()}};
  msghdr message{};
  message.msg_iov = parts;
  message.msg_iovlen = 2;
  std::size_t left = head.size() + body.size();
  while (left > 0) {
    const auto sent = sendmsg(fd_, &message, MSG_NOSIGNAL);
    if (sent < 0 && errno == EINTR) continue;
    if (sent <= 0) return false;
    left -= static_cast<std::size_t>(sent);
    auto skip = static_cast<std::size_t>(sent);
    for (auto& part : parts) {
      const auto here = std::min(skip, part.iov_len);
      part.iov_base = static_cast<char*>(part.iov_base) + here;
      part.iov_len -= here;
      skip -= here;
    }
  }
  return true;
}

bool Daemon::receive_more(std::string& into) const {
  char bytes[65'536];
  while (true) {
    const auto got = recv(fd_, bytes, sizeof bytes, 0);
    if (got < 0 && errno == EINTR) continue;
    if (got <= 0) return false;
    into.append(bytes, static_cast<std::size_t>(got));
    return true;
  }
}

Result<Reply> Daemon::ask(const Ask& what) {
  if (auto sound = check_target(what.target, command_line_); !sound) return sound.error();
  if (auto sound = check_text(what.idempotency_key, command_line_); !sound) return sound.error();
  if (!what.json) return exchange(what, what.body);
  const auto text = write(*what.json);
  return text ? exchange(what, *text) : text.error();
}

Result<std::string> Daemon::write(const nlohmann::ordered_json& json) const {
  return write_json(json, command_line_);
}

std::string Daemon::head_of(const Ask& what, std::size_t body_bytes) const {
  const bool has_host = names_host_ && !address_.authority.empty();
  std::string head;
  head.reserve(256 + what.target.size());
  head.append(what.method).append(" ").append(address_.path).append(what.target).append(" HTTP/1.1\r\n");
  head.append("Host: ").append(has_host ? address_.authority : "hansa").append("\r\n");
  if (!address_.token.empty()) head.append("Authorization: Bearer ").append(address_.token).append("\r\n");
  if (!what.idempotency_key.empty()) head.append("Idempotency-Key: ").append(what.idempotency_key).append("\r\n");
  if (what.wants_websocket) {
    head.append("Upgrade: websocket\r\nConnection: Upgrade\r\nSec-WebSocket-Version: 13\r\nSec-WebSocket-Key: ");
    head.append(random_key().substr(0, 21)).append("A==\r\n");  // 16 bytes in base64
  }
  if (body_bytes > 0) head.append("Content-Type: ").append(what.content_type).append("\r\n");
  if (what.method != "GET") head.append("Content-Length: ").append(std::to_string(body_bytes)).append("\r\n");
  head.append("\r\n");
  return head;
}

Result<Reply> Daemon::exchange(const Ask& what, std::string_view body) {
  const auto head = head_of(what, body.size());
  for (int attempt = 0; attempt < 2; ++attempt) {
    if (auto connected = connect(); !connected) return connected.error();
    send_all(head, body);
    Reply reply;
    if (!responses_->read(reply)) {
      disconnect();
      continue;
    }
    if (responses_->connection_is_over()) disconnect();
    // A proxy needs its name. A daemon behind a plain tunnel may not know that name, and always knows "hansa".
    if (reply.status == 421 && address_.path.empty() && std::exchange(names_host_, false)) return exchange(what, body);
    if (is_proxys_failure(reply)) return unreachable_now(tr("its proxy answers {}", std::to_string(reply.status)));
    if ((reply.status < 200 && !what.wants_websocket) || reply.status > 299) return problem_of(reply);
    has_answered_ = true;
    return reply;
  }
  return unreachable_now(tr("the connection was lost"));
}

std::string escape(std::string_view text) {
  constexpr char digits[] = "0123456789ABCDEF";
  std::string out;
  for (const char c : text) {
    const bool plain = (c >= '0' && c <= '9') || (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || c == '-' ||
                       c == '_' || c == '.' || c == '~';
    if (plain) {
      out += c;
    } else {
      out += '%';
      out += digits[static_cast<unsigned char>(c) >> 4];
      out += digits[static_cast<unsigned char>(c) & 15];
    }
  }
  return out;
}

std::string random_key() {
  std::uint8_t bytes[16] = {};
  arc4random_buf(bytes, sizeof bytes);
  return to_hex(bytes, sizeof bytes);
}

}  // namespace hansa::client

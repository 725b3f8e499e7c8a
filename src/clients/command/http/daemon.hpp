// Talking to the site's daemon: one blocking connection, opened when it is first needed.
//
// A daemon that is just starting is waited for; one that has answered before is the caller's to wait for.
//
// logins.hpp chooses its address. For an https address a helper speaks TLS (tls_pipe.hpp). Every request may safely
// come twice (submissions carry an idempotency key), so one that breaks off is tried once more.
#pragma once

#include <sys/types.h>

#include <cstdint>
#include <map>
#include <memory>
#include <nlohmann/json_fwd.hpp>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "hansa/types/result.hpp"

namespace hansa::client {

inline constexpr std::string_view system_socket = "/run/hansa/hansa.sock";

struct DaemonAddress {
  std::string socket_path;  // or, when empty:
  std::string host;         // numeric; with TLS a name may be one
  std::uint16_t port = 0;
  bool tls = false;
  std::string token;
  std::string authority;  // host and port as the URL has them
  std::string path;       // below which a proxy serves the daemon: "/hansa", or empty

  std::string text() const;
};

// From the environment's three words, each empty when it is not set.
Result<DaemonAddress> find_daemon(const std::string& socket, const std::string& url, const std::string& token);

struct Args;
class ResponseReader;

struct Ask {
  std::string_view method = "GET";
  std::string target;
  const nlohmann::ordered_json* json = nullptr;  // or, for what is not JSON:
  std::string_view body = {};
  std::string_view content_type = "application/json";
  std::string idempotency_key = {};
  bool wants_websocket = false;  // the reply 101 then has its first bytes as its body
};

struct Reply {
  int status = 0;
  std::map<std::string, std::string> headers;  // names in lower case
  std::string body;
};

class Daemon {
 public:
  // The command line, if it outlives this, is for messages that name an option.
  explicit Daemon(DaemonAddress address, const Args* command_line = nullptr);
  Daemon(const Daemon&) = delete;
  Daemon& operator=(const Daemon&) = delete;
  ~Daemon();

  const DaemonAddress& address() const { return address_; }

  // A reply of the 200s; every other one as the error that it tells of. Text that is not UTF-8 is a usage error.
  Result<Reply> ask(const Ask& what);
  // The same check alone, for a request that much work precedes.
  Result<std::string> write(const nlohmann::ordered_json& json) const;
  int socket() const { return fd_; }  // of a WebSocket
  bool has_answered() const { return has_answered_; }

  std::optional<bool> selects_jobs;  // as far as its lists have shown (job_pages.hpp)

 private:
  Result<Reply> exchange(const Ask& what, std::string_view body);
  std::string head_of(const Ask& what, std::size_t body_bytes) const;
  Status connect();
  Status hear_of_handshake();
  void disconnect();
  bool send_all(const std::string& head, std::string_view body);
  bool receive_more(std::string& into) const;
  Error unreachable_now(const std::string& why) const;

  const DaemonAddress address_;
  const Args* command_line_;
  int fd_ = -1;
  pid_t helper_ = 0;
  bool has_answered_ = false;
  bool names_host_ = true;
  const std::unique_ptr<ResponseReader> responses_;
};

// "a b/c" as "a%20b%2Fc".
std::string escape(std::string_view text);

// 128 random bits in hex.
std::string random_key();

}  // namespace hansa::client

// Proxies: which connections to other sites go through an HTTP or SOCKS 5 proxy, and what is said to it. No I/O.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "hansa/types/result.hpp"

namespace hansa {

struct Proxy {
  bool is_socks = false;
  std::string endpoint;  // "tcp://proxy.example:3128"
  std::string user, password;
};

// "http://user:password@host:port", also with socks5 or socks5h. Without a scheme it is HTTP.
std::optional<Proxy> parse_proxy(std::string_view url);

struct Proxies {
  std::optional<Proxy> proxy;
  std::vector<std::string> exempt;  // names with all below them, addresses, IPv4 ranges, or "*"

  // Null: "tcp://host:port" is dialled directly.
  const Proxy* to(std::string_view endpoint) const;
};

// By https_proxy, all_proxy or http_proxy, and no_proxy, also in capitals. Loopback is exempt.
Result<Proxies> proxies_of_environment();

// Asks a proxy for a connection. The proxy resolves the name: a site behind one often can't.
class ProxyHandshake {
 public:
  ProxyHandshake(Proxy proxy, std::string_view endpoint);

  // What must be sent before more is read.
  std::string take_output();
  // One byte at a time, since the peer's first bytes may follow the proxy's last.
  Status hear(char byte);
  bool is_done() const { return step_ == Step::done; }

 private:
  enum class Step : std::uint8_t { http, method, login, reply, done };

  Status read_http();
  Status read_method();
  Status read_reply();
  Status ask_to_connect();
  Status go_to(Step step, std::string output = {});
  Error refused(const std::string& answer) const;
  Error wants_login() const;
  Error not_understood() const;

  Proxy proxy_;
  std::string endpoint_;
  Step step_;
  std::string heard_, output_;
};

}  // namespace hansa

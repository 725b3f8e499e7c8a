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

// Reads "http://user:password@host:port". The scheme may also be socks5 or socks5h, and defaults to http.
std::optional<Proxy> parse_proxy(std::string_view url);

struct Proxies {
  std::optional<Proxy> proxy;
  std::vector<std::string> exempt;  // reached directly: domains with their subdomains, addresses, IPv4 ranges, or "*"

  // The proxy to use for the endpoint "tcp://host:port", or null to connect directly.
  const Proxy* to(std::string_view endpoint) const;
};

// Reads https_proxy, all_proxy or http_proxy, and no_proxy, in lower or upper case. Loopback never uses the proxy.
Result<Proxies> proxies_of_environment();

// Asks a proxy for a connection. The proxy resolves the name: a site behind one often can't.
class ProxyHandshake {
 public:
  ProxyHandshake(Proxy proxy, std::string_view endpoint);

  // Returns the bytes that the caller must send to the proxy before it reads more.
  std::string take_output();
  // Takes the proxy's reply one byte at a time, so that the caller does not read past it into the peer's data.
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

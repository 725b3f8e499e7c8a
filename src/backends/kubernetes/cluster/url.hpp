#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace hansa::kubernetes {

struct Url {
  std::string scheme;  // https, http or socks5
  std::string login;   // "user:password"
  std::string host;    // without brackets
  std::string port;
  std::string path;  // without a last '/'

  std::string authority() const;  // "[::1]:6443"
  bool operator==(const Url&) const = default;
};

std::optional<Url> parse_url(std::string_view text, std::string_view usual_scheme);
std::string query_escaped(std::string_view text);

}  // namespace hansa::kubernetes

#include "src/backends/kubernetes/cluster/url.hpp"

#include <algorithm>
#include <charconv>
#include <cstdint>

#include "hansa/types/letter_case.hpp"

namespace hansa::kubernetes {
namespace {

template <class Number>
bool is_read_whole(std::string_view text, Number& number, int base) {
  const auto read = std::from_chars(text.data(), text.data() + text.size(), number, base);
  return read.ec == std::errc() && read.ptr == text.data() + text.size();
}

std::string unescaped(std::string_view text) {
  std::string bytes;
  for (std::size_t at = 0; at < text.size(); ++at) {
    std::uint8_t byte = 0;
    const bool is_escape = text[at] == '%' && at + 2 < text.size() && is_read_whole(text.substr(at + 1, 2), byte, 16);
    bytes += is_escape ? static_cast<char>(byte) : text[at];
    if (is_escape) at += 2;
  }
  return bytes;
}

bool read_authority(std::string_view text, Url& url) {
  if (const auto at = text.rfind('@'); at != text.npos) {
    url.login = unescaped(text.substr(0, at));
    text.remove_prefix(at + 1);
  }
  if (const auto colon = text.rfind(':'); colon != text.npos && !text.ends_with(']')) {
    url.port = text.substr(colon + 1);
    text = text.substr(0, colon);
  }
  const bool has_brackets = text.starts_with('[') && text.ends_with(']');
  url.host = has_brackets ? text.substr(1, text.size() - 2) : text;
  std::uint16_t port = 0;
  return !url.host.empty() && url.host.size() < 256 && is_read_whole(url.port, port, 10) && port > 0 &&
         url.host.find_first_of(has_brackets ? "[]" : "[]:") == std::string::npos;
}

}  // namespace

std::string Url::authority() const {
  return (host.contains(':') ? "[" + host + "]" : host) + ":" + port;
}

std::optional<Url> parse_url(std::string_view text, std::string_view usual_scheme) {
  if (std::ranges::any_of(text, [](unsigned char c) { return c <= ' ' || c > '~' || c == '?' || c == '#'; })) return {};
  Url url{.scheme = std::string(usual_scheme)};
  if (const auto end = text.find("://"); end != text.npos) {
    url.scheme = in_lower_case(text.substr(0, end));
    text.remove_prefix(end + 3);
  }
  if (url.scheme == "socks5h") url.scheme = "socks5";
  url.port = url.scheme == "https" ? "443" : url.scheme == "http" ? "80" : "1080";
  const auto slash = std::min(text.find('/'), text.size());
  url.path = text.substr(slash);
  while (url.path.ends_with('/')) url.path.pop_back();
  return read_authority(text.substr(0, slash), url) ? std::optional(url) : std::nullopt;
}

std::string query_escaped(std::string_view text) {
  constexpr std::string_view digits = "0123456789ABCDEF";
  std::string escaped;
  for (const unsigned char c : text) {
    if (std::isalnum(c) != 0 || c == '-' || c == '.' || c == '_') {
      escaped += static_cast<char>(c);
    } else {
      escaped += {'%', digits[c / 16], digits[c % 16]};
    }
  }
  return escaped;
}

}  // namespace hansa::kubernetes

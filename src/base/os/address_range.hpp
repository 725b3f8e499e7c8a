// A range of IPv4 addresses, written as "10.1.0.0/16" or "10.1.2.3".
#pragma once

#include <arpa/inet.h>

#include <charconv>
#include <compare>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace hansa {

struct Ipv4Range {
  std::uint32_t first = 0;  // in the machine's byte order
  std::uint8_t bits = 32;

  bool has(std::uint32_t address) const { return (address & (~std::uint64_t{0} << (32 - bits))) == first; }
  auto operator<=>(const Ipv4Range&) const = default;
};

// Nothing for "10.1.2.3/8", which may mean one address or millions.
inline std::optional<Ipv4Range> parse_ipv4_range(std::string_view text) {
  const auto slash = text.find('/');
  in_addr address{};
  if (text.find('\0') != text.npos || ::inet_pton(AF_INET, std::string(text.substr(0, slash)).c_str(), &address) != 1)
    return std::nullopt;
  Ipv4Range range{ntohl(address.s_addr)};
  if (slash == text.npos) return range;
  const auto [end, error] = std::from_chars(text.begin() + slash + 1, text.end(), range.bits);
  if (error != std::errc() || end != text.end() || range.bits > 32 || !range.has(range.first)) return std::nullopt;
  return range;
}

}  // namespace hansa

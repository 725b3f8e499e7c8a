// A range of IPv4 or IPv6 addresses, written as "10.1.0.0/16", "2001:db8::/32" or one address.
#pragma once

#include <arpa/inet.h>

#include <array>
#include <charconv>
#include <compare>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace hansa {

// An IPv4 address is mapped into IPv6, as a socket that listens for both reports it.
using IpAddress = std::array<std::uint8_t, 16>;

inline std::optional<IpAddress> parse_ip_address(std::string_view text) {
  if (text.find_first_of(".:") == std::string_view::npos) return std::nullopt;  // else "db" would parse as ::ffff:db
  const auto as_ipv6 = (text.contains(':') ? "" : "::ffff:") + std::string(text);
  IpAddress address{};
  if (text.contains('\0') || ::inet_pton(AF_INET6, as_ipv6.c_str(), address.data()) != 1) return std::nullopt;
  return address;
}

inline IpAddress prefix_of(IpAddress address, unsigned bits) {
  for (auto bit = bits; bit < 128; ++bit) address.at(bit / 8) &= static_cast<std::uint8_t>(~(0x80U >> bit % 8));
  return address;
}

struct IpRange {
  IpAddress first{};
  unsigned bits = 128;

  bool has(const IpAddress& address) const { return prefix_of(address, bits) == first; }
  // For an IPv4 range only: these return its first address in host byte order, and the length of its prefix.
  std::uint32_t first_ipv4() const { return first[12] << 24U | first[13] << 16U | first[14] << 8U | first[15]; }
  std::uint8_t ipv4_bits() const { return bits - 96; }
  auto operator<=>(const IpRange&) const = default;
};

// `first` is in the machine's byte order.
constexpr IpRange ipv4_range(std::uint32_t first, unsigned bits = 32) {
  const auto byte = [&](unsigned shift) { return static_cast<std::uint8_t>(first >> shift); };
  return {{0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0xff, 0xff, byte(24), byte(16), byte(8), byte(0)}, bits + 96};
}

// Refuses a range with host bits set, such as "10.1.2.3/8": its writer may mean one address or millions.
inline std::optional<IpRange> parse_ip_range(std::string_view text) {
  const auto slash = text.find('/');
  const auto address = parse_ip_address(text.substr(0, slash));
  if (!address) return std::nullopt;
  if (slash == std::string_view::npos) return IpRange{*address};
  std::uint8_t bits = 0;
  const auto [end, error] = std::from_chars(text.begin() + slash + 1, text.end(), bits);
  const IpRange range{*address, bits + (text.contains(':') ? 0U : 96U)};
  if (error != std::errc() || end != text.end() || range.bits > 128 || !range.has(*address)) return std::nullopt;
  return range;
}

inline std::optional<IpRange> parse_ipv4_range(std::string_view text) {
  return text.contains(':') ? std::nullopt : parse_ip_range(text);
}

}  // namespace hansa

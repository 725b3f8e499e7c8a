#include "src/gateway/http/visitor_address.hpp"

#include <algorithm>

namespace hansa::gateway {
namespace {

bool is_within(const char* range, const IpAddress& address) {
  return parse_ip_range(range).value_or(IpRange()).has(address);
}

std::string network_text(const IpAddress& address) {
  const auto network = is_within("0.0.0.0/0", address) ? address : prefix_of(address, 64);
  std::array<char, INET6_ADDRSTRLEN> text{};
  return ::inet_ntop(AF_INET6, network.data(), text.data(), text.size());
}

// Some proxies write "192.0.2.1:4711" or "[2001:db8::1]:4711".
std::string_view without_port(std::string_view entry) {
  if (entry.starts_with('[')) return entry.substr(1, entry.find(']') - 1);
  return std::ranges::count(entry, ':') == 1 ? entry.substr(0, entry.find(':')) : entry;
}

std::string_view take_last_entry(std::string_view& list) {
  list = list.substr(0, list.find_last_not_of(", \t") + 1);
  const auto entry = list.substr(list.find_last_of(", \t") + 1);
  list.remove_suffix(entry.size());
  return without_port(entry);
}

}  // namespace

std::string network_of(std::string_view address) {
  const auto parsed = parse_ip_address(address.substr(0, address.find('%')));  // "fe80::1%eth0"
  return parsed ? network_text(*parsed) : std::string(address);
}

std::string visitor_address(std::string_view peer, std::string_view forwarded,
                            const std::vector<IpRange>& trusted_proxies) {
  const auto is_named = [&](const IpAddress& address) {
    return std::ranges::any_of(trusted_proxies, [&](const IpRange& range) { return range.has(address); });
  };
  const auto first = parse_ip_address(peer);
  if (!first) return network_of(peer);
  auto visitor = *first;
  for (bool is_proxy = is_within("127.0.0.1", visitor) || is_within("::1", visitor) || is_named(visitor); is_proxy;) {
    const auto before = parse_ip_address(take_last_entry(forwarded));
    visitor = before.value_or(visitor);
    is_proxy = before && is_named(visitor);
  }
  return network_text(visitor);
}

}  // namespace hansa::gateway

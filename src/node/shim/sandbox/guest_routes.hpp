// The routes that keep a guest's network from the host and from private addresses. The job has no capability over its
// network, so it can't change them.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "src/base/os/ip_range.hpp"

namespace hansa {

// Maps each address range to whether it is reachable. The narrowest range that contains an address decides.
using GuestRoutes = std::map<IpRange, bool>;

// Loopback, and slirp4netns's subnet 10.0.2.0/24, belong to the guest's own network. No route can lead out to them.
inline bool is_inside_guests_network(const IpRange& range) {
  constexpr auto loopback = ipv4_range(0x7f000000, 8), subnet = ipv4_range(0x0a000200, 24);
  return loopback.has(range.first) || (subnet.has(range.first) && range.bits >= subnet.bits);
}

// Call this in the host's network namespace, whose addresses it reads. Returns nullopt with errno set on failure.
std::optional<GuestRoutes> routes_for_guest(const std::vector<std::string>& reachable);

// Call this in the guest's network namespace, once slirp4netns has connected it. Allocates nothing. False with errno
// set on failure.
bool add_routes(const GuestRoutes& routes);

}  // namespace hansa

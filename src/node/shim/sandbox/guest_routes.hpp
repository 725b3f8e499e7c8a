// The routes that keep a guest's network from the host and from private addresses. The job has no capability over its
// network, so it can't change them.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "src/base/os/ip_range.hpp"

namespace hansa {

// Whether each range is open. The narrowest one that has an address decides.
using GuestRoutes = std::map<IpRange, bool>;

// In the host's network. Nothing with errno set.
std::optional<GuestRoutes> routes_for_guest(const std::vector<std::string>& reachable);

// In the guest's network, once it is connected. False with errno set.
bool add_routes(const GuestRoutes& routes);

}  // namespace hansa

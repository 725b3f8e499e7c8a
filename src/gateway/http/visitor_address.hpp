// Which address a visitor's requests count against, also behind proxies.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "src/base/os/ip_range.hpp"

namespace hansa::gateway {

// Of an IPv6 address only the first 64 bits count, since one machine may own a whole /64.
std::string network_of(std::string_view address);

// `forwarded` is the value of X-Forwarded-For. Each proxy appends the address that it saw, so only the end of the list
// can be believed: the visitor is the last entry that is no trusted proxy. A peer on this machine is always trusted.
std::string visitor_address(std::string_view peer, std::string_view forwarded,
                            const std::vector<IpRange>& trusted_proxies);

}  // namespace hansa::gateway

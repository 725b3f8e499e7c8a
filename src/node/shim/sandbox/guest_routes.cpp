#include "src/node/shim/sandbox/guest_routes.hpp"

#include <ifaddrs.h>
#include <linux/rtnetlink.h>
#include <linux/xfrm.h>
#include <net/if.h>

#include <algorithm>
#include <bit>
#include <cerrno>

#include "hansa/types/guest_network.hpp"
#include "src/base/os/fd.hpp"

namespace hansa {
namespace {

constexpr std::uint32_t guests_gateway = 0x0a000202;  // 10.0.2.2, the default of slirp4netns

std::uint32_t ipv4_of(const sockaddr* address) {
  return ntohl(reinterpret_cast<const sockaddr_in*>(address)->sin_addr.s_addr);
}

// Blocks a host interface's address and broadcast address. A loopback device answers its whole subnet, so block that.
void close_interface(const ifaddrs& interface, GuestRoutes& routes) {
  const auto address = ipv4_of(interface.ifa_addr), mask = ipv4_of(interface.ifa_netmask);
  routes[ipv4_range(address)] = routes[ipv4_range(address | ~mask)] = false;
  if ((interface.ifa_flags & IFF_LOOPBACK) != 0) routes[ipv4_range(address & mask, std::popcount(mask))] = false;
}

template <class Body>
bool tell_kernel(const Fd& socket, std::uint16_t type, const Body& body, std::size_t bytes = sizeof(Body)) {
  const struct {
    nlmsghdr head;
    Body content;
  } request{{.nlmsg_len = static_cast<std::uint32_t>(NLMSG_LENGTH(bytes)),
             .nlmsg_type = type,
             .nlmsg_flags = NLM_F_REQUEST | NLM_F_ACK | NLM_F_CREATE | NLM_F_REPLACE},
            body};
  struct {
    nlmsghdr head;
    nlmsgerr result;
  } answer{};
  if (::write(socket.get(), &request, request.head.nlmsg_len) < 0 || ::read(socket.get(), &answer, sizeof answer) <= 0)
    return false;
  errno = -answer.result.error;
  return errno == 0;
}

bool add_route(const Fd& socket, const IpRange& range, bool is_open) {
  struct RouteAddress {
    rtattr head;
    std::uint32_t value;
  };
  struct Route {
    rtmsg head;
    RouteAddress destination, gateway;
  };
  const std::uint8_t type = is_open ? RTN_UNICAST : RTN_PROHIBIT;
  const Route route{{.rtm_family = AF_INET,
                     .rtm_dst_len = range.ipv4_bits(),
                     .rtm_table = RT_TABLE_MAIN,
                     .rtm_protocol = RTPROT_BOOT,
                     .rtm_type = type},
                    {{sizeof(RouteAddress), RTA_DST}, htonl(range.first_ipv4())},
                    {{sizeof(RouteAddress), RTA_GATEWAY}, htonl(guests_gateway)}};
  return tell_kernel(socket, RTM_NEWROUTE, route, is_open ? sizeof route : offsetof(Route, gateway));
}

// A socket bound to a device sends multicasts without a route, so an IPsec policy blocks them, if the kernel has IPsec.
void block_multicasts() {
  xfrm_userpolicy_info rule{};
  rule.sel.family = AF_INET;
  rule.sel.daddr.a4 = htonl(INADDR_UNSPEC_GROUP);
  rule.sel.prefixlen_d = 3;
  rule.dir = XFRM_POLICY_OUT;
  rule.action = XFRM_POLICY_BLOCK;
  tell_kernel(Fd(::socket(AF_NETLINK, SOCK_RAW | SOCK_CLOEXEC, NETLINK_XFRM)), XFRM_MSG_NEWPOLICY, rule);
}

}  // namespace

std::optional<GuestRoutes> routes_for_guest(const std::vector<std::string>& reachable) {
  GuestRoutes routes;
  ifaddrs* interfaces = nullptr;
  if (::getifaddrs(&interfaces) != 0) return std::nullopt;
  for (const auto* each = interfaces; each != nullptr; each = each->ifa_next) {
    if (each->ifa_addr != nullptr && each->ifa_addr->sa_family == AF_INET) close_interface(*each, routes);
  }
  ::freeifaddrs(interfaces);
  const auto set = [&](std::string_view text, bool is_open) {
    if (const auto range = parse_ipv4_range(text)) routes[*range] = is_open;
  };
  for (const auto* text : private_ranges) set(text, false);
  for (const auto& text : reachable) set(text, true);
  std::erase_if(routes, [](const auto& route) { return is_inside_guests_network(route.first); });
  return routes;
}

bool add_routes(const GuestRoutes& routes) {
  block_multicasts();
  const Fd socket(::socket(AF_NETLINK, SOCK_RAW | SOCK_CLOEXEC, NETLINK_ROUTE));
  return socket.valid() && std::all_of(routes.begin(), routes.end(),
                                       [&](const auto& route) { return add_route(socket, route.first, route.second); });
}

}  // namespace hansa

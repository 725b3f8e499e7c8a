#include "src/bin/hansad/way_out.hpp"

#include <fstream>

#include "src/node/shim/outbound_network.hpp"

namespace hansa {

// The sandbox's network has only IPv4. A line of this table is "DEVICE DESTINATION …".
static bool has_default_route() {
  std::ifstream routes("/proc/net/route");
  for (std::string device, destination, rest; routes >> device >> destination && std::getline(routes, rest);) {
    if (destination == "00000000") return true;
  }
  return false;
}

WayOut way_out_of_this_machine() {
  if (find_network_helper().empty()) return WayOut::none;
  return has_default_route() ? WayOut::internet : WayOut::local_networks;
}

}  // namespace hansa

// Connects a guest's network namespace to every address but the host's loopback.
//
// slirp4netns turns the guest's packets into ordinary connections of the host. That needs no privileges, and changes
// neither the routes nor the firewall of the machine.
#pragma once

#include "src/node/run/run_spec.hpp"

namespace hansa {

// slirp4netns passes queries to this address on to the host's name server.
inline constexpr std::string_view outbound_name_server = "10.0.2.3";

// The path of slirp4netns. Empty if it is missing, or the caller may not open /dev/net/tun.
std::string find_network_helper(const std::string& known = {});

// Connects the network namespace of the process `init`, for as long as `line` stays open. Empty on success.
Reason connect_outbound(const RunSpec& spec, pid_t init, Fd& line);

}  // namespace hansa

// What a host's policy gives to a guest's job: its network, and exceptions to its sandbox.
#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <vector>

namespace hansa {

// The numbers are stored on disk, so only append values.
enum class GuestNetwork : std::uint8_t {
  host = 0,      // the machine's own
  outbound = 1,  // a loopback of its own, and connections to other addresses
  none = 2,      // a loopback of its own only
  internet = 3,  // as outbound, without the machine's addresses and private_ranges
};

// Private, shared, link-local and reserved addresses, and the address of Azure's services for its virtual machines.
inline constexpr std::array private_ranges{"0.0.0.0/8",      "10.0.0.0/8",    "100.64.0.0/10", "168.63.129.16/32",
                                           "169.254.0.0/16", "172.16.0.0/12", "192.0.0.0/24",  "192.168.0.0/16",
                                           "198.18.0.0/15",  "224.0.0.0/3"};

struct GuestRights {
  std::vector<std::string> reachable = {};  // ranges such as "10.1.2.0/24" that the network `internet` allows too
  bool unfiltered = false;                  // no seccomp filter: the job may make namespaces and mounts
  bool may_use_cluster = true;              // the job may run without a sandbox if it needs the batch system
  bool may_use_cluster_apart = true;        // applies instead of may_use_cluster if organisations have own accounts
  bool has_own_account = false;             // the policy names an account for its organisation alone

  bool operator==(const GuestRights&) const = default;
};

}  // namespace hansa

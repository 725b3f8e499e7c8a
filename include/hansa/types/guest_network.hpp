// The network that a host's policy gives to a guest's job.
#pragma once

#include <cstdint>

namespace hansa {

// Numbers are on disk: append only.
enum class GuestNetwork : std::uint8_t {
  host = 0,      // the machine's own
  outbound = 1,  // a loopback of its own, and connections to other addresses
  none = 2,      // a loopback of its own only
};

}  // namespace hansa

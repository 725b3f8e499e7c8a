// Opening the sockets that users connect to, with one sentence for whatever stands in the way.
#pragma once

#include <cstdint>
#include <string>

#include "hansa/types/result.hpp"
#include "src/base/os/fd.hpp"

namespace hansa::gateway {

// Mode 0666: every local user may talk to the daemon. A socket file that nobody listens at is replaced, one that a
// living daemon listens at is left alone and refused, as is a file that is no socket.
Result<Fd> listen_unix(const std::string& path);

struct TcpListener {
  Fd socket;
  bool v6 = false;
  std::uint16_t port = 0;
};
enum class Reach : std::uint8_t { loopback_only, any };
Result<TcpListener> listen_tcp(const std::string& address, Reach reach = Reach::loopback_only);

}  // namespace hansa::gateway

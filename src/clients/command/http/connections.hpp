// Opening a connection to the daemon: each gives a descriptor, or -1 with errno set.
#pragma once

#include <sys/types.h>

#include <cstdint>
#include <string>

#include "hansa/types/result.hpp"
#include "src/base/os/fd.hpp"

namespace hansa::client {

// for_a_start: a daemon that was started a moment ago gets some seconds to open its socket.
enum class Patience { none, for_a_start };
int open_unix(const std::string& path, Patience patience);

// A numeric host.
int open_tcp(const std::string& host, std::uint16_t port);

// By way of a helper that speaks TLS, whose process is told.
int open_tls(const std::string& host, std::uint16_t port, pid_t& helper);

// For a relay to the daemon. Port 0 becomes the one that was free. Accepted connections inherit the options.
Result<Fd> listen_on_loopback(std::uint16_t& port);

}  // namespace hansa::client

// Opening a connection to the daemon: each gives a descriptor, or -1 with errno set.
#pragma once

#include <sys/types.h>

#include <cstdint>
#include <string>

namespace hansa::client {

// for_a_start: a daemon that was started a moment ago gets some seconds to open its socket.
enum class Patience { none, for_a_start };
int open_unix(const std::string& path, Patience patience);

// A numeric host.
int open_tcp(const std::string& host, std::uint16_t port);

// By way of a helper that speaks TLS, whose process is told.
int open_tls(const std::string& host, std::uint16_t port, pid_t& helper);

}  // namespace hansa::client

// Opens connections to the daemon. Each open_…() returns a descriptor, or -1 with errno set.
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

// `host` must be a numeric address.
int open_tcp(const std::string& host, std::uint16_t port);

// Connects through a child process that speaks TLS, and sets `helper` to its process id.
int open_tls(const std::string& host, std::uint16_t port, pid_t& helper);

// Listens for a relay to the daemon. A `port` of 0 is replaced by a free one. Accepted sockets inherit the options.
Result<Fd> listen_on_loopback(std::uint16_t& port);

}  // namespace hansa::client

// A tunnel through a kubeconfig's proxy-url: HTTP's CONNECT, or SOCKS 5 (RFC 1928 and 1929).
#pragma once

#include "src/backends/kubernetes/cluster/connection.hpp"

namespace hansa::kubernetes {

Result<Connection> dial_through(const Url& proxy, const Url& server, const WaitLimit& limit);

}  // namespace hansa::kubernetes

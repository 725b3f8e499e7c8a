// Small TCP segments, which also pass a tunnel that drops larger packets without telling the sender.
#pragma once

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/socket.h>

namespace hansa {

// Limits the segments of all connections that this socket accepts from now on, in both directions. With their headers
// they fit into 1,280 bytes, the least MTU of IPv6, which tunnels are built to carry. After an error they stay larger.
inline void accept_small_segments(int listening_socket) {
  constexpr int segment_bytes_max = 1'200;
  (void)setsockopt(listening_socket, IPPROTO_TCP, TCP_MAXSEG, &segment_bytes_max, sizeof segment_bytes_max);
}

}  // namespace hansa

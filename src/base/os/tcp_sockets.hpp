// The TCP sockets of this network namespace.
#pragma once

#include <fcntl.h>
#include <linux/inet_diag.h>
#include <linux/netlink.h>
#include <linux/sock_diag.h>
#include <netinet/in.h>
#include <netinet/tcp.h>

#include <array>
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <memory>
#include <string>
#include <vector>

#include "src/base/os/fd.hpp"

namespace hansa {

struct TcpSocket {
  struct End {
    bool is_v6 = false;
    std::array<std::uint32_t, 4> address{};  // in the network's byte order; IPv4 has the first word
    std::uint16_t port = 0;

    // Parses an address and port as /proc/net/tcp writes them: "0100007F:1F90".
    static End from(const std::string& text) {
      const auto colon = text.find(':');
      End end{.is_v6 = colon == 32, .port = static_cast<std::uint16_t>(std::strtoul(&text[colon + 1], nullptr, 16))};
      for (std::size_t i = 0; i < (end.is_v6 ? 4u : 1u); ++i)
        end.address[i] = static_cast<std::uint32_t>(std::strtoul(text.substr(8 * i, 8).c_str(), nullptr, 16));
      return end;
    }
    static End from(int family, const std::uint32_t (&words)[4], std::uint16_t network_port) {
      return {family == AF_INET6, std::to_array(words), ntohs(network_port)};
    }
    bool is(std::uint32_t v4, std::uint16_t number) const {
      return port == number &&
             (is_v6 ? address == std::array<std::uint32_t, 4>{0, 0, htonl(0xffff), v4} : address[0] == v4);
    }
  };

  End local, remote;
  uid_t user = 0;
  std::uint64_t inode = 0;  // 0 if no process has the socket open any more
};

// Asks the kernel through sock_diag(7). Returns false if the kernel or a sandbox does not offer that.
inline bool ask_for_tcp_sockets(std::uint8_t family, bool only_listeners, std::vector<TcpSocket>& sockets) {
  struct {
    nlmsghdr head;
    inet_diag_req_v2 body;
  } request{};
  request.head = {sizeof request, SOCK_DIAG_BY_FAMILY, NLM_F_REQUEST | NLM_F_DUMP, 0, 0};
  request.body = {family, IPPROTO_TCP, 0, 0, only_listeners ? 1U << TCP_LISTEN : ~0U, {}};
  const Fd kernel(::socket(AF_NETLINK, SOCK_DGRAM | SOCK_CLOEXEC, NETLINK_SOCK_DIAG));
  if (::send(kernel.get(), &request, sizeof request, 0) < 0) return false;
  alignas(nlmsghdr) char answer[32'768];
  for (ssize_t size = 0; (size = ::recv(kernel.get(), answer, sizeof answer, 0)) > 0;) {
    for (auto* head = reinterpret_cast<nlmsghdr*>(answer); NLMSG_OK(head, size); head = NLMSG_NEXT(head, size)) {
      if (head->nlmsg_type == NLMSG_DONE) return *static_cast<int*>(NLMSG_DATA(head)) == 0;
      if (head->nlmsg_type != SOCK_DIAG_BY_FAMILY) return false;
      const auto& each = *static_cast<inet_diag_msg*>(NLMSG_DATA(head));
      sockets.push_back({TcpSocket::End::from(family, each.id.idiag_src, each.id.idiag_sport),
                         TcpSocket::End::from(family, each.id.idiag_dst, each.id.idiag_dport), each.idiag_uid,
                         each.idiag_inode});
    }
  }
  return false;
}

// Reads a table in /proc/net, where listeners come first. Takes milliseconds, as the kernel walks all connections.
inline void read_tcp_sockets(const Fd& process, const char* path, bool only_listeners,
                             std::vector<TcpSocket>& sockets) {
  const std::unique_ptr<FILE, int (*)(FILE*)> table(::fdopen(::openat(process.get(), path, O_RDONLY | O_CLOEXEC), "r"),
                                                    std::fclose);
  char line[512], local[40], remote[40], state[3], user[12], inode[24];
  while (table && std::fgets(line, sizeof line, table.get()) != nullptr) {
    if (std::sscanf(line, " %*[0-9]: %39s %39s %2s %*s %*s %*s %11s %*s %23s", local, remote, state, user, inode) != 5)
      continue;
    if (only_listeners && std::string_view(state) != "0A") break;
    sockets.push_back({TcpSocket::End::from(local), TcpSocket::End::from(remote),
                       static_cast<uid_t>(std::strtoul(user, nullptr, 10)), std::strtoull(inode, nullptr, 10)});
  }
}

// `own_process` is the folder /proc/self. A socket may be listed twice.
inline std::vector<TcpSocket> tcp_sockets(const Fd& own_process, bool only_listeners) {
  std::vector<TcpSocket> sockets;
  if (!ask_for_tcp_sockets(AF_INET, only_listeners, sockets))
    read_tcp_sockets(own_process, "net/tcp", only_listeners, sockets);
  if (!ask_for_tcp_sockets(AF_INET6, only_listeners, sockets))
    read_tcp_sockets(own_process, "net/tcp6", only_listeners, sockets);
  return sockets;
}

}  // namespace hansa

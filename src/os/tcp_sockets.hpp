// The TCP sockets of this network namespace, as /proc lists them.
#pragma once

#include <netinet/in.h>

#include <array>
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <memory>
#include <string>
#include <vector>

namespace hansa {

struct TcpSocket {
  struct End {
    bool is_v6 = false;
    std::array<std::uint32_t, 4> address{};  // in the network's byte order; IPv4 has the first word
    std::uint16_t port = 0;

    // Of "0100007F:1F90".
    static End from(const std::string& text) {
      const auto colon = text.find(':');
      End end{.is_v6 = colon == 32, .port = static_cast<std::uint16_t>(std::strtoul(&text[colon + 1], nullptr, 16))};
      for (std::size_t i = 0; i < (end.is_v6 ? 4u : 1u); ++i)
        end.address[i] = static_cast<std::uint32_t>(std::strtoul(text.substr(8 * i, 8).c_str(), nullptr, 16));
      return end;
    }
    bool is(std::uint32_t v4, std::uint16_t number) const {
      return port == number &&
             (is_v6 ? address == std::array<std::uint32_t, 4>{0, 0, htonl(0xffff), v4} : address[0] == v4);
    }
  };

  End local, remote;
  uid_t user = 0;
  std::uint64_t inode = 0;  // 0: no process has it any more
};

// The kernel lists listeners first.
inline std::vector<TcpSocket> tcp_sockets(bool only_listeners) {
  std::vector<TcpSocket> sockets;
  for (const char* path : {"/proc/net/tcp", "/proc/net/tcp6"}) {
    const std::unique_ptr<FILE, int (*)(FILE*)> table(std::fopen(path, "re"), std::fclose);
    char line[512], local[40], remote[40], state[3], user[12], inode[24];
    while (table && std::fgets(line, sizeof line, table.get()) != nullptr) {
      if (std::sscanf(line, " %*[0-9]: %39s %39s %2s %*s %*s %*s %11s %*s %23s", local, remote, state, user, inode) !=
          5)
        continue;
      if (only_listeners && std::string_view(state) != "0A") break;
      sockets.push_back({TcpSocket::End::from(local), TcpSocket::End::from(remote),
                         static_cast<uid_t>(std::strtoul(user, nullptr, 10)), std::strtoull(inode, nullptr, 10)});
    }
  }
  return sockets;
}

}  // namespace hansa

// A port on loopback, and channels over it.
#pragma once

#include <future>
#include <string>

#include "src/node/channel/channel.hpp"

namespace hansa::kubernetes {

struct LoopbackPort {
  LoopbackPort() {
    TcpAddress bound;
    socklen_t size = sizeof bound;
    ::getsockname(listener.get(), &bound.any, &size);
    address = "127.0.0.1:" + std::to_string(bound.port());
  }

  Fd listener = listen_tcp(*parse_tcp_address("127.0.0.1:0"));
  std::string address;
};

inline std::pair<Channel, Channel> channel_pair(const std::string& callers_secret = "secret") {
  const LoopbackPort port;
  auto caller = std::async([&] { return Channel::dial(port.address, "pod", callers_secret); });
  Fd socket(::accept(port.listener.get(), nullptr, nullptr));
  set_socket_timeout(socket.get(), 20);
  char kind = 0;
  receive_exactly(socket.get(), &kind, 1);
  auto answered = Channel::answer(std::move(socket), [](const std::string&) { return "secret"; });
  return {*caller.get(), std::move(*answered)};
}

}  // namespace hansa::kubernetes

// Tunnel: one dialled connection that goes through a proxy.
//
// libzmq knows no HTTP proxy, and takes no connected descriptor. So it dials a Unix socket that only this process may
// use, and the transport's thread copies between that and the proxy. The bytes are encrypted already.
#pragma once

#include <memory>
#include <string>

#include "src/base/os/proxy.hpp"
#include "src/site/transport/reactor.hpp"

namespace hansa::transport {

class Tunnel : public Pollable {
 public:
  // `address` is the proxy's, in numbers. Throws zmq::error_t.
  Tunnel(Reactor& reactor, Lane lane, const Proxy& proxy, const std::string& address, const std::string& endpoint);
  ~Tunnel() override;

  std::string entrance() const;
  bool serve() override;

 private:
  void let_in();
  void shake_hands();
  bool copy(const Fd& from, std::string& waiting, const Fd& to);
  void fail(const Error& why);
  void close(Fd& fd);

  Reactor& reactor_;
  const Lane lane_;
  ProxyHandshake handshake_;
  const Error silent_;
  Fd entrance_, inner_, outer_;
  std::string outwards_, inwards_;  // read, and not written yet
  bool has_ended_ = false;
};

// What is dialled to reach an endpoint: its proxy, or itself.
std::string first_hop(const Reactor& reactor, const std::string& endpoint);

// `address` is the first hop in numbers. The tunnel, if one is needed, must stay as long as the socket.
std::unique_ptr<Tunnel> connect_socket(Reactor& reactor, zmq::socket_t& socket, Lane lane, const std::string& endpoint,
                                       const std::string& address);

}  // namespace hansa::transport

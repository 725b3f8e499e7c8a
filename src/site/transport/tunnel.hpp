// Tunnel: one dialled connection that goes through a proxy.
//
// libzmq supports no HTTP proxy, and accepts no connected descriptor. So it dials a Unix socket that only this process
// may use, and the transport's thread copies the already encrypted bytes between that socket and the proxy.
#pragma once

#include <memory>
#include <string>

#include "src/base/os/proxy.hpp"
#include "src/site/transport/reactor.hpp"

namespace hansa::transport {

class Tunnel : public Pollable {
 public:
  // `address` is the proxy's numeric address. Throws zmq::error_t.
  Tunnel(Reactor& reactor, Lane lane, const Proxy& proxy, const std::string& address, const std::string& endpoint);
  ~Tunnel() override;

  std::string entrance() const;
  // Why the proxy has not connected to the endpoint; empty once it has.
  Reason failure() const { return handshake_.is_done() ? Reason() : failure_; }
  bool serve() override;

 private:
  void let_in();
  void shake_hands();
  bool copy(const Fd& from, std::string& waiting, const Fd& to);
  void close(Fd& fd);

  Reactor& reactor_;
  const Lane lane_;
  ProxyHandshake handshake_;
  Reason failure_;
  Fd entrance_, inner_, outer_;
  std::string outwards_, inwards_;  // read, and not written yet
  bool has_ended_ = false;
};

// The endpoint to dial in order to reach `endpoint`: its proxy if it has one, or else itself.
std::string first_hop(const Reactor& reactor, const std::string& endpoint);

// `address` is the first hop's numeric address. Keep the returned tunnel, if any, as long as the socket.
std::unique_ptr<Tunnel> connect_socket(Reactor& reactor, zmq::socket_t& socket, Lane lane, const std::string& endpoint,
                                       const std::string& address);

}  // namespace hansa::transport

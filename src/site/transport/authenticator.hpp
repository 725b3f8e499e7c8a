// Authenticator: accepts connections with known keys only (ZAP, https://rfc.zeromq.org/spec/27/).
//
// libzmq asks here about every connection to a listener, once CURVE has proved that the other side holds the key that
// it shows. There is one authenticator in each ZeroMQ context, so every transport owns its context.
#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "src/site/transport/reactor.hpp"

namespace hansa::transport {

class Authenticator : public Pollable {
 public:
  // Both are asked with the key in Z85, which becomes the connection's User-Id. Refused strangers are noticed.
  using Question = std::function<bool(std::string_view)>;
  Authenticator(Reactor& reactor, Question admits, Question is_stranger);
  ~Authenticator() override;

  bool serve() override;

 private:
  bool read_request(std::vector<std::string>& parts);
  void answer(const std::vector<std::string>& request);

  Reactor& reactor_;
  const Question admits_, is_stranger_;
  zmq::socket_t socket_;
  int fd_;
};

}  // namespace hansa::transport

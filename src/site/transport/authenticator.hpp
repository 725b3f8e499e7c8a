// Authenticator: accepts connections with known keys only (ZAP, https://rfc.zeromq.org/spec/27/).
//
// libzmq asks here about every connection to a listener, once CURVE has proved that the other side holds the key that
// it shows. There is one authenticator in each ZeroMQ context, so every transport owns its context.
#pragma once

#include <functional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "src/site/transport/reactor.hpp"

namespace hansa::transport {

class Authenticator : public Pollable {
 public:
  // Only an unknown key is reported. The dialling side learns whether its refusal is one for `later`.
  enum class Verdict : std::uint8_t { admitted, later, former_peer, unknown_key };
  // It is asked with the key in Z85, which becomes the connection's User-Id.
  using Judge = std::function<Verdict(std::string_view)>;
  Authenticator(Reactor& reactor, Judge judge);
  ~Authenticator() override;

  bool serve() override;

 private:
  bool read_request(std::vector<std::string>& parts);
  void answer(const std::vector<std::string>& request);
  void report_unknown_key(const std::string& address, const std::string& key);

  Reactor& reactor_;
  const Judge judge_;
  zmq::socket_t socket_;
  int fd_;
  Clock::time_point next_report_{};
  std::set<std::string> noticed_;  // the unknown keys that were noticed since `noticed_since_`
  Clock::time_point noticed_since_{};
};

}  // namespace hansa::transport

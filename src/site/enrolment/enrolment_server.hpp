// EnrolmentServer: where a new site redeems its invitation. The only endpoint that accepts unknown peers: one request,
// one answer, and the connection is closed.
//
// It listens only while an invitation is valid. It has a thread of its own, and everything is bounded: connections,
// their duration, the size of requests and answers, and by a Throttle their rate. A peer without a valid invitation
// learns the federation's id and nothing else.
#pragma once

#include <functional>
#include <memory>
#include <string>

#include "hansa/types/result.hpp"
#include "hansa/types/time.hpp"
#include "hansa/types/trust.hpp"
#include "src/base/os/throttle.hpp"
#include "src/site/enrolment/sealed.hpp"

namespace hansa::enrolment {

struct EnrolmentServerOptions {
  TransportSecret secret;
  // Called from the server's thread; the answer may come from any.
  std::function<void(SignedEnrolment, std::function<void(Enrolled)>)> ask;
  std::size_t connections_max = 32;
  Duration life_max = std::chrono::seconds(10);
  ThrottleOptions throttle;
};

class EnrolmentServer {
 public:
  explicit EnrolmentServer(EnrolmentServerOptions options);
  ~EnrolmentServer();
  EnrolmentServer(const EnrolmentServer&) = delete;
  EnrolmentServer& operator=(const EnrolmentServer&) = delete;

  // Open at "tcp://HOST:PORT" for this federation until `until` at least; open already, it stays open for longer.
  Status open(const std::string& endpoint, const FederationId& federation, Duration open_for);
  void close();

 private:
  struct Parts;
  std::unique_ptr<Parts> parts_;
};

}  // namespace hansa::enrolment

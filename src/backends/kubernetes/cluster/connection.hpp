// Connection: requests to the API server, one after the other, by libcurl. Every wait has a limit.
#pragma once

#include <functional>
#include <memory>
#include <string>

#include "src/backends/kubernetes/cluster/login.hpp"

namespace hansa::kubernetes {

inline constexpr auto call_time_max = std::chrono::seconds(30), connect_time_max = std::chrono::seconds(10);

struct ApiRequest {
  std::string method, target, body;
  WaitLimit limit;
  const std::function<bool(Json)>* on_event = nullptr;  // of a watch
};

struct HttpResponse {
  int status = 0;
  std::int64_t retry_after_s = 0;
  std::string body;  // of a watch, what is no whole event yet
};

class Connection {
 public:
  Connection();

  // Dials if need be. If a kept connection breaks, only a GET is sent again.
  Result<HttpResponse> exchange(const ApiRequest& request, const Login& login);
  // False unless it is open, and the other side has not spoken unasked.
  bool is_quiet() const;

 private:
  std::shared_ptr<void> multi_;  // libcurl keeps the socket here
  int socket_ = -1;
};

// This machine's IP address on the way there; empty: there is no way. Sends nothing there.
std::string address_towards(const Url& to, const WaitLimit& limit);

}  // namespace hansa::kubernetes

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
  const std::function<bool(Json)>* on_event = nullptr;  // set only for a watch
};

struct HttpResponse {
  int status = 0;
  std::int64_t retry_after_s = 0;
  std::string body;  // for a watch, only the bytes of an incomplete event
};

class Connection {
 public:
  Connection();

  // Connects if needed. If a reused connection breaks, only a GET is sent again.
  Result<HttpResponse> exchange(const ApiRequest& request, const Login& login);
  // Whether the connection can be reused: it is open, and the server has sent nothing unasked.
  bool is_quiet() const;

 private:
  std::shared_ptr<void> multi_;  // libcurl keeps the socket here
  int socket_ = -1;
};

// The IP address from which this machine reaches `to`; empty if there is no route. Sends no packet to that host.
std::string address_towards(const Url& to, const WaitLimit& limit);

}  // namespace hansa::kubernetes

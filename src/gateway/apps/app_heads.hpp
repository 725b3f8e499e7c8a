// What of a request's head a job gets, and what of its response's head a browser gets. The job is not trusted.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "src/gateway/apps/body_end.hpp"

namespace hansa::gateway {

inline constexpr std::size_t app_head_bytes_max = 32u << 10;

struct AppRequest {
  std::string method;
  std::string target;
  bool is_old = false;  // HTTP/1.0, which takes no chunks
  std::vector<std::pair<std::string, std::string>> fields = {};

  // The first; empty without one. `name` is in lower case.
  std::string_view field(std::string_view name) const;
  bool wants_websocket() const;
  // The value of the gateway's own.
  std::string_view cookie() const;
  // Sent by a page of another origin. Following a link is allowed: the other page learns nothing by it.
  bool is_foreign() const;
  // Without the gateway's cookie.
  std::string head_for_job() const;
  // Without any key, token or cookie, and without `prefix`, with which the target begins.
  std::string head_for_service(std::string_view prefix) const;
  BodyEnd body() const;
};

struct AppResponse {
  unsigned status = 0;
  std::string head;
  BodyEnd body;  // unless the request's method is HEAD
};

// Of a head up to its empty line. Nothing if that is not HTTP.
std::optional<AppResponse> response_for_browser(std::string_view head);
// Likewise. A service shares the origin of the site's page, so its response may not act there.
std::optional<AppResponse> response_of_service(std::string_view head, std::string_view host, std::string_view prefix);

}  // namespace hansa::gateway

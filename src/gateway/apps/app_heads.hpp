// What of a request's head a job gets, and what of its response's head a browser gets. The job is not trusted.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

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
};

struct AppResponse {
  unsigned status = 0;
  std::string head;
};

// Of a head up to its empty line. Nothing if that is not HTTP.
std::optional<AppResponse> response_for_browser(std::string_view head);

}  // namespace hansa::gateway

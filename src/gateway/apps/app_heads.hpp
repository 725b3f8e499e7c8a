// Filters the HTTP headers that pass between a client and a server in a job, in both directions. Jobs are not trusted.
#pragma once

#include <functional>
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
  bool is_old = false;  // the request is HTTP/1.0, which has no chunked encoding
  std::vector<std::pair<std::string, std::string>> fields = {};

  // The value of the first header called `name` (in lower case); empty if there is none.
  std::string_view field(std::string_view name) const;
  bool wants_websocket() const;
  // The value of the gateway's own cookie, `app_cookie_name`.
  std::string_view cookie() const;
  // Whether a page of another origin sent the request. Following a link does not count: that page learns nothing by it.
  bool is_foreign() const;
  // The head to send to a job. It lacks the gateway's cookie.
  std::string head_for_job() const;
  bool has_known_framing() const;
  BodyEnd body() const;
};

struct AppResponse {
  unsigned status = 0;
  std::string head;
  BodyEnd body;  // does not apply to the response to a HEAD request
};

// Filters the head of a job's response, given up to its empty line. Returns nothing if that is not HTTP.
std::optional<AppResponse> response_for_browser(std::string_view head);

// Gets a header's name in lower case, and its value. Returns the value to pass on, or nothing to drop the header.
using HeaderFilter = std::function<std::optional<std::string>(const std::string& name, const std::string& value)>;
// These two drop the headers of the connection, ask `filter` about the others, and add the lines in `added`.
std::string filtered_head(const AppRequest& request, std::string_view target, const HeaderFilter& filter,
                          std::string_view added);
std::optional<AppResponse> filtered_response(std::string_view head, const HeaderFilter& filter, std::string_view added);

}  // namespace hansa::gateway

// What browsers need of HTTP: compression, caching, and protection from other people's pages and from jobs' output.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "src/gateway/http/http.hpp"

namespace hansa::gateway {

// Adds security and caching headers to the response to a GET. It may also compress the body, or answer 304 instead.
void fit_for_browser(HttpResponse& response, std::string_view accept_encoding, std::string_view if_none_match);

// Whether a Host header is an IP address, localhost, "hansa" or in `names`. Any other may be a DNS rebinding attack.
bool is_known_host(std::string_view host, const std::vector<std::string>& names);

}  // namespace hansa::gateway

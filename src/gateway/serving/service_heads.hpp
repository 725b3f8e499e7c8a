// Filters the HTTP headers between a service and its clients. A service shares the page's web origin, and is not
// trusted.
#pragma once

#include "src/gateway/apps/app_heads.hpp"

namespace hansa::gateway {

// How one request reaches its service.
struct ServiceWay {
  std::string prefix;            // the service's path
  std::string key{};             // the client's
  std::string allowed_origin{};  // the web origin of the calling page, if the service allows it
  bool has_local_host = false;   // the server answers only to the name localhost
};

// The key in the headers that OpenAI's and Anthropic's clients use, or in a WebSocket's subprotocols. Empty: none.
std::string service_key_in(const AppRequest& request);
// The method and the first telling part of the path below `prefix`, such as "POST v/chat".
std::string route_of(const AppRequest& request, std::string_view prefix);

// The head to send to a replica. It lacks all keys, tokens and cookies, and the prefix is cut from the target's start.
std::string head_for_service(const AppRequest& request, const ServiceWay& way);
// Filters the head of a replica's response. Returns nothing if that is not HTTP.
std::optional<AppResponse> response_of_service(std::string_view head, const AppRequest& request, const ServiceWay& way);

// Whether a browser asks if a page of another origin may send a request. That question carries no key.
bool is_preflight(const AppRequest& request);
// A browser asks no leave before it opens a WebSocket, so the gateway must check the origin itself.
// Programs that name the service's own host as their origin do not count.
bool is_websocket_of_page(const AppRequest& request);
// The header lines that let a page of this origin read a response; none for an empty origin.
std::string cross_origin_headers(std::string_view origin);
std::string preflight_headers(const AppRequest& request);

}  // namespace hansa::gateway

#include "src/gateway/serving/service_heads.hpp"

#include <algorithm>
#include <ranges>

#include "hansa/types/letter_case.hpp"
#include "src/gateway/callers/callers.hpp"

namespace hansa::gateway {
namespace {

// Browsers can't set a header on a WebSocket, so OpenAI's clients put the key into a subprotocol.
constexpr std::string_view subprotocol_with_key = "openai-insecure-api-key.";

std::vector<std::string_view> subprotocols_in(std::string_view list) {
  std::vector<std::string_view> names;
  for (auto at = list.find_first_not_of(", \t"); at != std::string_view::npos;
       at = list.find_first_not_of(", \t", at)) {
    names.push_back(list.substr(at, list.find_first_of(", \t", at) - at));
    at += names.back().size();
  }
  return names;
}

// The page offers its own token as the subprotocol "bearer.…".
std::string subprotocols_without_keys(std::string_view list, std::string_view key) {
  std::string kept;
  for (const auto name : subprotocols_in(list)) {
    const bool has_key =
        name.starts_with(subprotocol_with_key) || (!key.empty() && name.contains(key)) || name.contains("bearer.");
    if (!has_key) kept.append(kept.empty() ? "" : ", ").append(name);
  }
  return kept;
}

// A browser applies these response headers to the whole origin, or sends a request because of them.
bool acts_on_origin(std::string_view name) {
  constexpr std::string_view names[] = {"set-cookie", "set-cookie2",           "service-worker-allowed",
                                        "refresh",    "www-authenticate",      "strict-transport-security",
                                        "nel",        "reporting-endpoints",   "report-to",
                                        "accept-ch",  "x-content-type-options"};
  return std::ranges::contains(names, name) || name.starts_with("content-security-policy");
}

bool may_hold_credentials(std::string_view name) {
  return name == "cookie" || name == "authorization" || name == "x-api-key" || name == "api-key";
}

// Keeps an address below the service's own path, because a client sends its key again to any path of the same origin.
// Servers such as FastAPI build absolute addresses from the request's Host header.
std::string within_service(std::string address, std::string_view host, std::string_view prefix) {
  for (const std::string scheme : {"http://", "https://"}) {
    const auto origin = scheme + std::string(host);
    if (address == origin) address = "/";
    if (address.starts_with(origin + "/")) address.erase(0, origin.size());
  }
  return address.starts_with('/') && !address.starts_with(prefix) ? std::string(prefix) + address : address;
}

// Some relations, such as preload, make a browser fetch the target by itself. A header with one of those is dropped.
std::optional<std::string> links_within_service(std::string_view links, const auto& move_address) {
  std::string moved;
  while (!links.empty()) {
    const auto begin = links.find('<');
    const auto end = links.find('>', begin);
    const auto parameters = links.substr(0, end == std::string_view::npos ? end : begin + 1);
    const auto is_named = [small = in_lower_case(std::string(parameters))](const char* word) {
      return small.contains(word);
    };
    if (std::ranges::any_of(std::array{"preload", "prefetch", "preconnect", "prerender", "stylesheet", "serviceworker",
                                       "compression-dictionary"},
                            is_named))
      return std::nullopt;
    moved += parameters;
    if (end == std::string_view::npos) break;
    moved += move_address(std::string(links.substr(begin + 1, end - begin - 1)));
    links.remove_prefix(end);
  }
  return moved;
}

}  // namespace

std::string service_key_in(const AppRequest& request) {
  if (const auto key = bearer_token(request.field("authorization")); !key.empty()) return std::string(key);
  if (const auto key = request.field("x-api-key"); !key.empty()) return std::string(key);
  for (const auto name : subprotocols_in(request.field("sec-websocket-protocol"))) {
    if (name.starts_with(subprotocol_with_key)) return std::string(name.substr(subprotocol_with_key.size()));
  }
  return {};
}

// The rest of the path, and any digit, may name an item instead of a kind of request.
std::string route_of(const AppRequest& request, std::string_view prefix) {
  auto path = request.target.substr(prefix.size(), 100);
  path.erase(std::min(path.find('?'), path.size()));
  std::erase_if(path, [](char c) { return c >= '0' && c <= '9'; });
  auto route = request.method.substr(0, 16) + " ";
  for (const auto part : std::views::split(path, '/')) {
    const std::string_view name(part);
    route.append(name).append(name.empty() ? "" : "/");
    if (!name.empty() && name != "v" && name != "api") break;
  }
  return route;
}

// The gateway answers for the origins that a service allows, so the server need not know them.
std::string head_for_service(const AppRequest& request, const ServiceWay& way) {
  const auto filter = [&](const std::string& name, const std::string& value) -> std::string {
    if (name == "sec-websocket-protocol") return subprotocols_without_keys(value, way.key);
    if (name == "host" && way.has_local_host) return "localhost";
    const bool is_own = name == "x-forwarded-prefix" || (name == "origin" && !way.allowed_origin.empty());
    return may_hold_credentials(name) || is_own ? "" : value;
  };
  auto added = "X-Forwarded-Prefix: " + way.prefix + "\r\n";
  if (way.has_local_host && request.field("x-forwarded-host").empty())
    added.append("X-Forwarded-Host: ").append(request.field("host")).append("\r\n");
  const auto rest = request.target.substr(way.prefix.size());
  return filtered_head(request, rest.starts_with('/') ? rest : "/" + rest, filter, added);
}

std::optional<AppResponse> response_of_service(std::string_view head, const AppRequest& request,
                                               const ServiceWay& way) {
  const auto move_address = [&](std::string address) {
    return within_service(std::move(address), way.has_local_host ? "localhost" : request.field("host"), way.prefix);
  };
  const auto filter = [&](const std::string& name, const std::string& value) -> std::optional<std::string> {
    if (acts_on_origin(name)) return std::nullopt;
    if (name == "link") return links_within_service(value, move_address);
    return name == "location" ? move_address(value) : value;
  };
  return filtered_response(head, filter,
                           "Content-Security-Policy: sandbox; default-src 'none'; frame-ancestors 'none'\r\n"
                           "X-Content-Type-Options: nosniff\r\nCross-Origin-Resource-Policy: same-origin\r\n"
                           "Cache-Control: no-store\r\n" +
                               cross_origin_headers(way.allowed_origin));
}

bool is_preflight(const AppRequest& request) {
  return request.method == "OPTIONS" && !request.field("origin").empty() &&
         !request.field("access-control-request-method").empty();
}

bool is_websocket_of_page(const AppRequest& request) {
  const auto origin = request.field("origin");
  const bool is_foreign = !origin.empty() && !origin.ends_with("://" + std::string(request.field("host")));
  return is_foreign && request.field("authorization").empty() && request.field("x-api-key").empty() &&
         request.field("sec-websocket-protocol").contains(subprotocol_with_key);
}

std::string cross_origin_headers(std::string_view origin) {
  if (origin.empty()) return {};
  return "Access-Control-Allow-Origin: " + std::string(origin) +
         "\r\nAccess-Control-Expose-Headers: *\r\nVary: Origin\r\n";
}

std::string preflight_headers(const AppRequest& request) {
  auto lines = cross_origin_headers(request.field("origin"));
  lines.append("Access-Control-Allow-Methods: ").append(request.field("access-control-request-method")).append("\r\n");
  if (const auto headers = request.field("access-control-request-headers"); !headers.empty())
    lines.append("Access-Control-Allow-Headers: ").append(headers).append("\r\n");
  return lines + "Access-Control-Max-Age: 600\r\n";
}

}  // namespace hansa::gateway

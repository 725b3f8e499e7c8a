#include "src/gateway/apps/app_heads.hpp"

#include <algorithm>
#include <boost/beast/http/parser.hpp>
#include <boost/beast/http/string_body.hpp>
#include <charconv>

#include "hansa/types/letter_case.hpp"
#include "src/gateway/apps/app_origins.hpp"
#include "src/gateway/http/http.hpp"

namespace hansa::gateway {
namespace {

std::string in_small_letters(std::string_view text) {
  return in_lower_case(std::string(text));
}

std::vector<std::string_view> cookie_parts(std::string_view text) {
  std::vector<std::string_view> parts;
  for (auto at = text.find_first_not_of("; \t"); at != text.npos; at = text.find_first_not_of("; \t", at)) {
    parts.push_back(text.substr(at, text.find(';', at) - at));
    at += parts.back().size();
  }
  return parts;
}

std::string cookies_for_job(std::string_view all) {
  std::string kept;
  for (const auto part : cookie_parts(all)) {
    if (!part.starts_with(app_cookie_name)) kept.append(kept.empty() ? "" : "; ").append(part);
  }
  return kept;
}

bool is_of_connection(std::string_view name) {
  return name == "connection" || name == "keep-alive" || name == "upgrade" || name == "expect" ||
         name.starts_with("proxy-");
}

// Each connection serves one request, so that a proxy in front never sends another person's request to this job.
const char* end_of_head(bool is_websocket) {
  return is_websocket ? "Connection: Upgrade\r\nUpgrade: websocket\r\n\r\n" : "Connection: close\r\n\r\n";
}

// Whether a response header affects other web origins, opens the job to them, or controls a proxy. Pass lower case.
bool reaches_beyond_origin(std::string_view name, std::string_view value) {
  if (name == "set-cookie") {
    const auto attributes = cookie_parts(value.substr(std::min(value.find(';'), value.size())));
    return value.find(in_small_letters(app_cookie_name)) != value.npos ||
           std::ranges::any_of(attributes, [](std::string_view each) { return each.starts_with("domain"); });
  }
  return name == "clear-site-data" || name == "alt-svc" || name == "origin-agent-cluster" || name == "x-sendfile" ||
         name == "cross-origin-opener-policy" || name == "cross-origin-resource-policy" ||
         name.starts_with("access-control-") || name.starts_with("x-accel-");
}

}  // namespace

std::string filtered_head(const AppRequest& request, std::string_view target, const HeaderFilter& filter,
                          std::string_view added) {
  auto head = request.method + " " + std::string(target) + (request.is_old ? " HTTP/1.0\r\n" : " HTTP/1.1\r\n");
  for (const auto& [name, value] : request.fields) {
    const auto small = in_small_letters(name);
    const auto kept = is_of_connection(small) ? "" : filter(small, value).value_or("");
    if (!kept.empty()) head.append(name).append(": ").append(kept).append("\r\n");
  }
  return head.append(added).append(end_of_head(request.wants_websocket()));
}

// nginx holds a response back until its buffer is full, unless X-Accel-Buffering says otherwise.
std::optional<AppResponse> filtered_response(std::string_view head, const HeaderFilter& filter,
                                             std::string_view added) {
  boost::beast::http::response_parser<boost::beast::http::string_body> parser;
  parser.header_limit(UINT16_MAX);
  parser.body_limit(UINT64_MAX);
  parser.skip(true);
  boost::system::error_code error;
  if (head.size() <= app_head_bytes_max) parser.put(boost::asio::buffer(head.data(), head.size()), error);
  if (error || !parser.is_header_done()) return std::nullopt;
  const auto status = parser.get().result_int();
  auto text = "HTTP/1.1 " + std::to_string(status) + " " + std::string(reason_phrase(status)) + "\r\n";
  for (const auto& each : parser.get()) {
    const std::string name(each.name_string()), value(each.value());
    const auto small = in_small_letters(name);
    if (is_of_connection(small) || reaches_beyond_origin(small, in_small_letters(value))) continue;
    if (const auto kept = filter(small, value)) text.append(name).append(": ").append(*kept).append("\r\n");
  }
  text.append(added).append("X-Accel-Buffering: no\r\n").append(end_of_head(status == 101));
  const auto length = status == 204 || status == 304 ? std::uint64_t{0} : parser.content_length();
  if (status == 101) return AppResponse{status, text, {}};
  return AppResponse{status, text,
                     length             ? BodyEnd::after(*length)
                     : parser.chunked() ? BodyEnd::after_chunks()
                                        : BodyEnd()};
}

std::string_view AppRequest::field(std::string_view name) const {
  const auto found =
      std::ranges::find_if(fields, [&](const auto& each) { return in_small_letters(each.first) == name; });
  return found == fields.end() ? std::string_view() : found->second;
}

bool AppRequest::wants_websocket() const {
  return in_small_letters(field("upgrade")) == "websocket";
}

std::string_view AppRequest::cookie() const {
  const auto start = std::string(app_cookie_name) + "=";
  for (const auto part : cookie_parts(field("cookie"))) {
    if (part.starts_with(start)) return part.substr(start.size());
  }
  return {};
}

// Host names are compared without their ports, because a proxy in front may have dropped the port from Host.
bool AppRequest::is_foreign() const {
  const auto name_in = [](std::string_view address) {
    address.remove_prefix(address.rfind('/') + 1);
    return in_small_letters(address.substr(0, address.find(':')));
  };
  if (const auto origin = field("origin"); !origin.empty() && name_in(origin) != name_in(field("host"))) return true;
  const auto site = field("sec-fetch-site");
  return site.ends_with("-site") && (method != "GET" || field("sec-fetch-dest") != "document");
}

std::string AppRequest::head_for_job() const {
  const auto filter = [](const std::string& name, const std::string& value) {
    return name == "cookie" ? cookies_for_job(value) : value;
  };
  return filtered_head(*this, target, filter, "");
}

// With any other coding, the server and the gateway could disagree on where the request ends.
bool AppRequest::has_known_framing() const {
  const auto is_coding = [](const auto& each) { return in_small_letters(each.first) == "transfer-encoding"; };
  const auto codings = std::ranges::count_if(fields, is_coding);
  return codings == 0 || (codings == 1 && !is_old && field("content-length").empty() &&
                          in_small_letters(field("transfer-encoding")) == "chunked");
}

BodyEnd AppRequest::body() const {
  if (!field("transfer-encoding").empty()) return BodyEnd::after_chunks();
  const auto length = field("content-length");
  std::uint64_t bytes = 0;
  std::from_chars(length.data(), length.data() + length.size(), bytes);
  return BodyEnd::after(bytes);
}

std::optional<AppResponse> response_for_browser(std::string_view head) {
  return filtered_response(
      head, [](const std::string&, const std::string& value) { return value; },
      "Content-Security-Policy: frame-ancestors 'self'\r\nCross-Origin-Opener-Policy: same-origin\r\n"
      "Cross-Origin-Resource-Policy: same-origin\r\nOrigin-Agent-Cluster: ?1\r\nCache-Control: private\r\n");
}

}  // namespace hansa::gateway

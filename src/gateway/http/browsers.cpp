#include "src/gateway/http/browsers.hpp"

#include <strings.h>
#include <zlib.h>

#include <algorithm>
#include <map>

namespace hansa::gateway {
namespace {

constexpr std::size_t gzip_bytes_min = 512;

bool accepts_gzip(std::string_view header) {
  const auto at = header.find("gzip");
  if (at == std::string_view::npos) return false;
  const auto item = header.substr(at, header.find(',', at) - at);
  return !item.contains("q=") || item.find_first_of("123456789") != std::string_view::npos;
}

bool gzip(std::string& text, int level) {
  constexpr int with_gzip_header = 16;
  constexpr int memory_level = 6;  // below zlib's default: shorter blocks compress the page's mixed languages better
  z_stream stream{};
  if (deflateInit2(&stream, level, Z_DEFLATED, MAX_WBITS + with_gzip_header, memory_level, Z_DEFAULT_STRATEGY) != Z_OK)
    return false;
  std::string packed(deflateBound(&stream, text.size()), '\0');
  stream.next_in = reinterpret_cast<Bytef*>(text.data());
  stream.avail_in = static_cast<uInt>(text.size());
  stream.next_out = reinterpret_cast<Bytef*>(packed.data());
  stream.avail_out = static_cast<uInt>(packed.size());
  const bool is_whole = deflate(&stream, Z_FINISH) == Z_STREAM_END;
  if (is_whole) text = packed.substr(0, stream.total_out);
  deflateEnd(&stream);
  return is_whole;
}

// Even unknown visitors may ask for a constant body, so it is compressed only once, at the best level, and cached.
bool gzip_body(HttpResponse& response, const std::string& tag) {
  if (!response.is_constant) return gzip(response.body, Z_BEST_SPEED);
  thread_local std::map<std::string, std::string> packed;
  if (!packed.contains(tag) && !gzip(response.body, Z_BEST_COMPRESSION)) return false;
  response.body = packed.try_emplace(tag, response.body).first->second;
  return true;
}

std::string policy_of_document(const HttpResponse& response) {
  return std::string("script-src 'self'; style-src 'self'") + (response.has_inline_styles ? " 'unsafe-inline'" : "") +
         "; connect-src 'self'; img-src 'self' data:; base-uri 'none'; form-action 'none'; frame-ancestors 'none'\r\n"
         "Referrer-Policy: no-referrer\r\n";
}

}  // namespace

void fit_for_browser(HttpResponse& response, std::string_view accept_encoding, std::string_view if_none_match) {
  const auto& type = response.content_type;
  auto& headers = response.headers;
  headers += "X-Content-Type-Options: nosniff\r\nContent-Security-Policy: default-src 'none'; ";
  headers += type.starts_with("text/html") ? policy_of_document(response) : "sandbox\r\n";
  const bool is_jobs_data = type.starts_with("application/") && type != "application/json";
  if (response.status != 200 || is_jobs_data) {
    headers += "Cache-Control: no-store\r\n";
    return;
  }
  const auto tag = '"' + std::to_string(std::hash<std::string>{}(response.body)) + '"';
  headers += "Cache-Control: private, no-cache\r\nVary: Accept-Encoding\r\nETag: W/" + tag + "\r\n";
  if (if_none_match.contains(tag)) {
    response.status = 304;
    response.body.clear();
  }
  if (response.body.size() >= gzip_bytes_min && accepts_gzip(accept_encoding) && gzip_body(response, tag))
    headers += "Content-Encoding: gzip\r\n";
}

bool is_known_host(std::string_view host, const std::vector<std::string>& names) {
  const std::string name(host.substr(0, host.find(':')));
  const auto is = [&](const std::string& other) { return strcasecmp(name.c_str(), other.c_str()) == 0; };
  const bool is_numeric = name.starts_with('[') || name.find_first_not_of("0123456789.") == std::string::npos;
  return is_numeric || is("localhost") || is("hansa") || std::any_of(names.begin(), names.end(), is);
}

}  // namespace hansa::gateway

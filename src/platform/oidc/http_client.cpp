#include "src/platform/oidc/http_client.hpp"

#include <curl/curl.h>

#include "src/base/os/system_authorities.hpp"

namespace hansa::oidc {
namespace {

constexpr std::size_t answer_bytes_max = 1u << 20;
constexpr long request_s_max = 10;

std::string taken_from_curl(char* text) {
  const std::unique_ptr<char, decltype(&curl_free)> owned(text, curl_free);
  return text != nullptr ? text : "";
}

std::size_t collect(const char* bytes, std::size_t, std::size_t count, void* body) {
  return static_cast<std::string*>(body)->append(bytes, count).size() > answer_bytes_max ? 0 : count;
}

const char* or_null(const std::string& text) {
  return text.empty() ? nullptr : text.c_str();
}

void prepare(CURL* curl, const HttpClient::Request& request) {
  curl_easy_setopt(curl, CURLOPT_URL, request.url.c_str());
  curl_easy_setopt(curl, CURLOPT_PROXY, request.url.starts_with("http:") ? "" : nullptr);  // plain http is local only
  curl_easy_setopt(curl, CURLOPT_HTTPGET, 1L);
  if (!request.form.empty()) curl_easy_setopt(curl, CURLOPT_COPYPOSTFIELDS, form_text(request.form).c_str());
  curl_easy_setopt(curl, CURLOPT_HTTPAUTH, request.bearer.empty() ? CURLAUTH_BASIC : CURLAUTH_BEARER);
  curl_easy_setopt(curl, CURLOPT_USERPWD, or_null(request.login));
  curl_easy_setopt(curl, CURLOPT_XOAUTH2_BEARER, or_null(request.bearer));
}

void check_transfer(CURLcode code, const std::string& url) {
  if (code == CURLE_WRITE_ERROR) throw Failure(url + " answers with more than 1 MiB");
  if (code == CURLE_PEER_FAILED_VERIFICATION || code == CURLE_SSL_CACERT_BADFILE)
    throw Failure("its certificate is not trusted; see platform.oidc_ca_file");
  if (code != CURLE_OK) throw Failure(curl_easy_strerror(code), "silent");
}

}  // namespace

std::string url_escaped(const std::string& text) {
  return taken_from_curl(curl_easy_escape(nullptr, text.c_str(), 0));
}

std::string form_text(const Form& form) {
  std::string text;
  for (const auto& [name, value] : form) text += (text.empty() ? "" : "&") + name + '=' + url_escaped(value);
  return text;
}

bool is_protected_url(const std::string& url) {
  const std::unique_ptr<CURLU, decltype(&curl_url_cleanup)> parts(curl_url(), curl_url_cleanup);
  if (curl_url_set(parts.get(), CURLUPART_URL, url.c_str(), 0) != CURLUE_OK) return false;
  char* found = nullptr;
  curl_url_get(parts.get(), CURLUPART_HOST, &found, 0);
  const auto host = taken_from_curl(found);
  const bool is_here = host == "127.0.0.1" || host == "[::1]" || host == "localhost";
  return url.starts_with("https://") || (url.starts_with("http://") && is_here);
}

HttpClient::HttpClient(const std::string& ca_file) : curl_(curl_easy_init(), curl_easy_cleanup) {
  auto* curl = curl_.get();
  curl_easy_setopt(curl, CURLOPT_CAINFO, ca_file.empty() ? system_authorities() : ca_file.c_str());
  curl_easy_setopt(curl, CURLOPT_CAPATH, nullptr);
  curl_easy_setopt(curl, CURLOPT_TIMEOUT, request_s_max);
  curl_easy_setopt(curl, CURLOPT_USERAGENT, "hansa");
  curl_easy_setopt(curl, CURLOPT_WRITEFUNCTION, collect);
}

json HttpClient::ask(const Request& request) {
  if (!is_protected_url(request.url)) throw Failure(request.url + " is not an https address");
  std::string body;
  long status = 0;
  prepare(curl_.get(), request);
  curl_easy_setopt(curl_.get(), CURLOPT_WRITEDATA, &body);
  check_transfer(curl_easy_perform(curl_.get()), request.url);
  curl_easy_getinfo(curl_.get(), CURLINFO_RESPONSE_CODE, &status);
  auto answer = parse_object(body);
  const auto said = request.url + " answers " + std::to_string(status);
  if (status >= 500 || status == 429) throw Failure(said, "silent");
  if (status != 200 && (request.form.empty() || !answer.contains("error"))) throw Failure(said);
  if (answer.empty()) throw Failure(said + " without JSON");
  return answer;
}

}  // namespace hansa::oidc

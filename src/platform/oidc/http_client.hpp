// HttpClient: requests to an identity provider, by libcurl. It follows no redirect. Throws Failure.
#pragma once

#include <map>
#include <memory>
#include <string>

#include "src/platform/oidc/answers.hpp"

namespace hansa::oidc {

using Form = std::map<std::string, std::string>;
std::string url_escaped(const std::string& text);
std::string form_text(const Form& form);

// True for https, and for plain http to this machine.
bool is_protected_url(const std::string& url);

class HttpClient {
 public:
  // With an empty `ca_file`, the client trusts the system's certificate authorities.
  explicit HttpClient(const std::string& ca_file);

  struct Request {
    std::string url;
    Form form = {};           // a non-empty form makes the request a POST
    std::string login = {};   // "name:password"
    std::string bearer = {};  // a token
  };
  // Returns the JSON object of the response, which may be an OAuth error.
  json ask(const Request& request);

 private:
  std::unique_ptr<void, void (*)(void*)> curl_;
};

}  // namespace hansa::oidc

// Checks an ID token (OpenID Connect Core, 3.1.3.7). cjose reads it and verifies its signature.
#pragma once

#include <ctime>
#include <string>

#include "src/oidc/answers.hpp"

namespace hansa::oidc {

struct Expected {
  std::string issuer;
  std::string client_id;
  std::string nonce;  // empty: none, as in the device flow
  std::time_t now = 0;
};

// Its claims. Throws Failure. `key_set` is what the provider publishes at its jwks_uri.
json check_id_token(const std::string& token, const json& key_set, const Expected& expected);

}  // namespace hansa::oidc

// Checks an ID token (OpenID Connect Core, 3.1.3.7). cjose reads it and verifies its signature.
#pragma once

#include <ctime>
#include <set>
#include <string>

#include "src/platform/oidc/answers.hpp"

namespace hansa::oidc {

inline constexpr std::string_view google_issuer = "https://accounts.google.com";
inline constexpr std::string_view tenant_slot = "{tenantid}";

// Microsoft Entra names one issuer for all tenants, with `tenant_slot` in it. This fills the slot, if there is one.
std::string issuer_of_tenant(std::string issuer, const std::string& tenant);

struct Expected {
  std::string issuer;
  std::string client_id;
  std::string nonce;  // empty if none was sent, as in the device flow
  std::time_t now = 0;
  std::set<std::string> tenants;    // empty: any tenant is accepted
  std::set<std::string> audiences;  // further names of the client
};

// Returns the token's claims, or throws Failure. `key_set` is what the provider publishes at its jwks_uri.
json check_id_token(const std::string& token, const json& key_set, const Expected& expected);

}  // namespace hansa::oidc

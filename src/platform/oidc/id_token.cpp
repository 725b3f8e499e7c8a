#include "src/platform/oidc/id_token.hpp"

#include <cjose/cjose.h>

#include <algorithm>
#include <memory>
#include <set>

namespace hansa::oidc {
namespace {

constexpr double clock_skew_s = 120;
constexpr std::size_t rsa_bits_min = 2'048;
constexpr std::size_t subject_bytes_max = 255;

void require(bool holds, const std::string& otherwise) {
  if (!holds) throw Failure("its ID token " + otherwise);
}

// Excludes "none" and the algorithms with a shared secret, with which others than the provider could make a token.
bool is_public_key_algorithm(const std::string& name) {
  return std::set<std::string>{"RS256", "RS384", "RS512", "PS256", "PS384", "PS512", "ES256", "ES384", "ES512"}
      .contains(name);
}

std::string header_of(cjose_jws_t* token, const char* name) {
  const char* value = cjose_header_get(cjose_jws_get_protected(token), name, nullptr);
  return value != nullptr ? value : "";
}

bool has_signed(const json& key, cjose_jws_t* token) {
  const auto agrees = [&](const char* name, const std::string& value) {
    return value.empty() || !key.contains(name) || key[name] == value;
  };
  const auto algorithm = header_of(token, "alg");
  const bool is_rsa = !algorithm.starts_with("ES");
  if (text_in(key, "kty") != (is_rsa ? "RSA" : "EC")) return false;
  if (!agrees("use", "sig") || !agrees("alg", algorithm) || !agrees("kid", header_of(token, "kid"))) return false;
  const auto text = key.dump();
  const std::unique_ptr<cjose_jwk_t, decltype(&cjose_jwk_release)> imported(
      cjose_jwk_import(text.data(), text.size(), nullptr), cjose_jwk_release);
  if (!imported || (is_rsa && cjose_jwk_get_keysize(imported.get(), nullptr) < rsa_bits_min)) return false;
  return cjose_jws_verify(token, imported.get(), nullptr);
}

json signed_claims(const std::string& text, const json& keys, bool has_tenants) {
  const std::unique_ptr<cjose_jws_t, decltype(&cjose_jws_release)> token(
      cjose_jws_import(text.data(), text.size(), nullptr), cjose_jws_release);
  require(token && is_public_key_algorithm(header_of(token.get(), "alg")), "is not signed with RSA or ECDSA");
  const std::unique_ptr<char, void (*)(void*)> critical(
      cjose_header_get_raw(cjose_jws_get_protected(token.get()), "crit", nullptr), cjose_get_dealloc());
  require(!critical, "has a critical extension");
  const auto key =
      std::find_if(keys.begin(), keys.end(), [&](const json& each) { return has_signed(each, token.get()); });
  require(key != keys.end(), "is signed by none of its keys; RSA keys need 2048 bits");
  std::uint8_t* bytes = nullptr;
  std::size_t size = 0;
  require(cjose_jws_get_plaintext(token.get(), &bytes, &size, nullptr), "is empty");
  auto claims = parse_object({reinterpret_cast<const char*>(bytes), size});
  const auto owner = issuer_of_tenant(text_in(*key, "issuer"), text_in(claims, "tid"));
  require(!has_tenants || owner.empty() || owner == text_in(claims, "iss"), "is signed by a key of another issuer");
  return claims;
}

// Google may name its issuer without "https://".
bool is_from(const json& claims, const std::string& issuer) {
  const auto named = text_in(claims, "iss");
  return named == issuer_of_tenant(issuer, text_in(claims, "tid")) ||
         (issuer == google_issuer && "https://" + named == issuer);
}

bool is_for(const json& claims, const Expected& expected) {
  const auto is_ours = [&](const json& name) {
    return name == expected.client_id || (name.is_string() && expected.audiences.contains(name.get<std::string>()));
  };
  const auto audience = claims.value("aud", json());  // a single string iterates like a list of one
  if (audience.is_object() || std::none_of(audience.begin(), audience.end(), is_ours)) return false;
  return claims.contains("azp") ? is_ours(claims["azp"]) : std::all_of(audience.begin(), audience.end(), is_ours);
}

}  // namespace

std::string issuer_of_tenant(std::string issuer, const std::string& tenant) {
  if (const auto at = issuer.find(tenant_slot); at != std::string::npos) issuer.replace(at, tenant_slot.size(), tenant);
  return issuer;
}

json check_id_token(const std::string& token, const json& key_set, const Expected& expected) {
  auto claims = signed_claims(token, key_set.value("keys", json::array()), !expected.tenants.empty());
  const auto now = static_cast<double>(expected.now);
  const auto subject = text_in(claims, "sub");
  require(is_from(claims, expected.issuer), "has another issuer");
  require(expected.tenants.empty() || expected.tenants.contains(text_in(claims, "tid")),
          "is of the tenant '" + text_in(claims, "tid") + "', which platform.oidc_tenants does not list");
  require(is_for(claims, expected), "is for another client (aud " + claims.value("aud", json()).dump() + ", azp '" +
                                        text_in(claims, "azp") + "'); see platform.oidc_audiences");
  require(number_in(claims, "iat", 0) > 0, "does not say when it was issued (iat)");
  require(number_in(claims, "exp", 0) > now - clock_skew_s, "has expired; check the clocks");
  require(std::max(number_in(claims, "iat", 0), number_in(claims, "nbf", 0)) < now + clock_skew_s,
          "is not valid yet; check the clocks");
  require(expected.nonce.empty() || text_in(claims, "nonce") == expected.nonce, "belongs to another sign-in");
  require(!subject.empty() && subject.size() <= subject_bytes_max, "has no subject of 1 to 255 bytes");
  return claims;
}

}  // namespace hansa::oidc

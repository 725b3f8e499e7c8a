#include "src/platform/oidc/flows.hpp"

#include <sodium.h>

#include <algorithm>
#include <sstream>

#include "hansa/types/utf8.hpp"
#include "src/base/keys/key_text.hpp"
#include "src/base/keys/sodium.hpp"
#include "src/base/text/base64.hpp"
#include "src/platform/oidc/http_client.hpp"
#include "src/platform/oidc/id_token.hpp"

namespace hansa::oidc {
namespace {

std::string sha256_text(const std::string& text) {
  KeyBytes hash{};
  crypto_hash_sha256(hash.data(), reinterpret_cast<const unsigned char*>(text.data()), text.size());
  return to_base64(hash, Base64::url);
}

// The nonce is derived from the PKCE verifier, which only the signing-in browser knows, so the site need not store it.
std::string nonce_of(const std::string& verifier) {
  return sha256_text("nonce " + verifier);
}

json without_error(json answer) {
  const auto error = text_in(answer, "error");
  const auto description = text_in(answer, "error_description");
  if (error == "access_denied" || error == "authorization_declined" || error == "expired_token")
    throw Failure(error, "declined");
  if (!error.empty()) throw Failure(description.empty() ? error : error + ": " + description);
  return answer;
}

std::string url_in(const json& object, const char* name) {
  auto url = text_in(object, name);
  if (url.empty()) throw Failure(std::string("it has no ") + name);
  if (!is_protected_url(url)) throw Failure(std::string("its ") + name + " is not an https address");
  return url;
}

std::string name_in(const json& claims) {
  for (const char* claim : {"name", "preferred_username", "email"}) {
    if (auto name = text_in(claims, claim); !name.empty()) return name;
  }
  return {};
}

std::string email_in(const json& claims) {
  return claims.value("email_verified", json()) == json(false) ? "" : text_in(claims, "email");
}

class Step {
 public:
  explicit Step(json request) : request_(std::move(request)), http_(given("ca_file")) {}

  json run() {
    discover();
    const auto step = given("step");
    if (step == "begin-code") return begin_code();
    if (step == "finish-code") return finish_code();
    return step == "begin-device" ? begin_device() : finish_device();
  }

 private:
  std::string given(const char* name) const { return text_in(request_, name); }

  std::set<std::string> listed(const char* name) const {
    std::set<std::string> items;
    std::istringstream lines(given(name));
    for (std::string line; std::getline(lines, line);) items.insert(line);
    return items;
  }

  bool is_second_client() const { return given("step").ends_with("device") && !given("device_client_id").empty(); }
  std::string client_id() const { return given(is_second_client() ? "device_client_id" : "client_id"); }
  std::string client_secret() const { return given(is_second_client() ? "device_client_secret" : "client_secret"); }

  void discover() {
    const auto issuer = issuer_of_tenant(given("issuer"), "common");
    provider_ = http_.ask({issuer + (issuer.ends_with('/') ? "" : "/") + ".well-known/openid-configuration"});
    const auto own = text_in(provider_, "issuer");
    if (own == issuer) return;
    const auto slot = own.find('/' + std::string(tenant_slot));
    if (slot == std::string::npos || !(issuer + '/').starts_with(own.substr(0, slot + 1)))
      throw Failure("it calls itself '" + own + "', which platform.oidc_issuer must match exactly");
    if (given("tenants").empty()) throw Failure("it serves many tenants: list yours in platform.oidc_tenants");
  }

  // A provider that publishes no such list is assumed to support the item.
  bool supports(const char* list_name, const std::string& item) const {
    const auto list = provider_.value(list_name, json());
    return list.empty() || std::find(list.begin(), list.end(), item) != list.end();
  }

  std::string scopes() const {
    return std::string("openid") + (supports("scopes_supported", "profile") ? " profile" : "") +
           (supports("scopes_supported", "email") ? " email" : "");
  }

  json post_as_client(const char* endpoint, Form form, bool secret_in_form = false) {
    const auto id = form["client_id"] = client_id();
    const auto secret = client_secret();
    const bool in_header =
        !secret.empty() && !secret_in_form && supports("token_endpoint_auth_methods_supported", "client_secret_basic");
    if (!secret.empty() && !in_header) form["client_secret"] = secret;
    return http_.ask({url_in(provider_, endpoint), form, in_header ? url_escaped(id) + ':' + url_escaped(secret) : ""});
  }

  // Errors are ignored: a person may sign in even if the provider gives no name or mail address.
  json ask_profile(const json& tokens, const std::string& subject) try {
    const auto about =
        http_.ask({.url = url_in(provider_, "userinfo_endpoint"), .bearer = text_in(tokens, "access_token")});
    return text_in(about, "sub") == subject ? about : json::object();
  } catch (const Failure&) {
    return json::object();
  }

  json identify(const json& tokens, const std::string& nonce) {
    const auto token = text_in(without_error(tokens), "id_token");
    if (token.empty()) throw Failure("it gave no ID token");
    const auto keys = http_.ask({url_in(provider_, "jwks_uri")});
    const auto issuer = text_in(provider_, "issuer");
    const auto claims = check_id_token(
        token, keys, {issuer, client_id(), nonce, std::time(nullptr), listed("tenants"), listed("audiences")});
    const auto subject = text_in(claims, "sub");
    const auto profile = name_in(claims).empty() ? ask_profile(tokens, subject) : claims;
    return {{"issuer", issuer_of_tenant(issuer, text_in(claims, "tid"))},
            {"subject", subject},
            {"name", name_in(profile)},
            {"email", email_in(profile)}};
  }

  json begin_code() const {
    const auto verifier = random_token();
    const auto state = random_token();
    const Form query{{"response_type", "code"},
                     {"client_id", given("client_id")},
                     {"redirect_uri", given("redirect_uri")},
                     {"scope", scopes()},
                     {"state", state},
                     {"nonce", nonce_of(verifier)},
                     {"code_challenge", sha256_text(verifier)},
                     {"code_challenge_method", "S256"}};
    auto url = url_in(provider_, "authorization_endpoint");
    url += (url.contains('?') ? '&' : '?') + form_text(query);
    return {{"url", url}, {"state", state}, {"verifier", verifier}};
  }

  json finish_code() {
    const Form form{{"grant_type", "authorization_code"},
                    {"code", given("code")},
                    {"redirect_uri", given("redirect_uri")},
                    {"code_verifier", given("verifier")}};
    return identify(post_as_client("token_endpoint", form), nonce_of(given("verifier")));
  }

  // Keycloak may demand PKCE in the device flow. Google announces PKCE, but does not document it for that flow.
  bool takes_pkce_from_devices() const {
    const char* list = "code_challenge_methods_supported";
    return provider_.contains(list) && supports(list, "S256") && given("issuer") != google_issuer;
  }

  // Send the client secret in the form first: Dex reads it only there, and reports its absence only to the browser.
  // A provider that wants the secret in the header refuses at once, and is asked again.
  json ask_for_device_code(const Form& form) try {
    return without_error(post_as_client("device_authorization_endpoint", form, true));
  } catch (const Failure& failure) {
    if (client_secret().empty() || failure.problem == std::string_view("silent")) throw;
    return without_error(post_as_client("device_authorization_endpoint", form));
  }

  // The client gets the PKCE verifier as a prefix of its device code and sends both back, so the site stores neither.
  json begin_device() {
    const auto verifier = takes_pkce_from_devices() ? random_token() : "";
    Form form{{"scope", scopes()}};
    if (!verifier.empty()) form.insert({{"code_challenge", sha256_text(verifier)}, {"code_challenge_method", "S256"}});
    const auto answer = ask_for_device_code(form);
    const char* address = "verification_uri";
    for (const char* better : {"verification_url", "verification_uri_complete"}) {
      if (!text_in(answer, better).empty()) address = better;
    }
    return {{"device_code", verifier + '.' + text_in(answer, "device_code")},
            {"user_code", text_in(answer, "user_code")},
            {"url", url_in(answer, address)},
            {"expires_s", number_in(answer, "expires_in", 600)},
            {"interval_s", number_in(answer, "interval", 5)}};
  }

  json finish_device() {
    const auto code = given("device_code");
    const auto dot = code.find('.');
    Form form{{"grant_type", "urn:ietf:params:oauth:grant-type:device_code"}, {"device_code", code.substr(dot + 1)}};
    if (dot != 0 && dot != std::string::npos) form["code_verifier"] = code.substr(0, dot);
    const auto tokens = post_as_client("token_endpoint", form);
    const auto error = text_in(tokens, "error");
    if (error == "authorization_pending" || error == "slow_down") return {{"slow_down", error == "slow_down"}};
    return identify(tokens, "");
  }

  const json request_;
  HttpClient http_;
  json provider_;
};

// An error text may quote the provider and ends up in terminals and logs, so keep it short and in printable ASCII.
std::string short_and_plain(std::string text) {
  text = cut_to_bytes(text, 300);
  const auto is_odd = [](unsigned char c) { return c < ' ' || c > '~'; };
  std::replace_if(text.begin(), text.end(), is_odd, '?');
  return text;
}

}  // namespace

std::string run_step(const std::string& request) try {
  return Step(parse_object(request)).run().dump();
} catch (const Failure& failure) {
  return json{{"problem", failure.problem}, {"why", short_and_plain(failure.what())}}.dump();
}

}  // namespace hansa::oidc

#include <algorithm>

#include "messages/allowed.hpp"
#include "src/site/config/setting.hpp"

namespace hansa {

static bool is_page_url_or_empty(std::string_view text) {
  const auto is_plain = [](unsigned char c) { return c > ' ' && c != '#' && c != '?'; };
  return text.empty() || ((text.starts_with("https://") || text.starts_with("http://")) && !text.ends_with("//") &&
                          text.size() <= 256 && std::all_of(text.begin(), text.end(), is_plain));
}

static bool is_front_text(std::string_view text) {
  return text.size() <= 2'000;
}

static bool is_issuer_or_empty(std::string_view text) {
  const auto is_at = [&](const std::string& host) { return text.starts_with("http://" + host + ":"); };
  const bool is_here = is_at("127.0.0.1") || is_at("[::1]") || is_at("localhost");
  return is_page_url_or_empty(text) && (is_here || !text.starts_with("http://"));
}

static bool is_oidc_word(std::string_view text) {
  return text.size() <= 256 && std::all_of(text.begin(), text.end(), [](unsigned char c) { return c >= ' '; });
}

static bool is_oidc_name(std::string_view text) {
  return !text.empty() && is_oidc_word(text);
}

std::vector<Setting> platform_settings() {
  return {
      switch_setting({"platform", "enabled", "Let people without a local account sign in and register organisations."},
                     HANSA_AT(platform.enabled)),
      text_setting(
          {"platform", "url", "Where people open the page, for links of invitation. Empty: the address in http."},
          HANSA_AT(platform.url), ReasonCode::allows_url, is_page_url_or_empty),

      switch_setting(
          {"platform", "front_page", "Show visitors the federation's free capacity, prices, and how to join."},
          HANSA_AT(platform.front_page)),
      text_setting({"platform", "name", "The heading of the front page. Empty: the site's title or name."},
                   HANSA_AT(platform.name), ReasonCode::allows_text, is_front_text),
      text_setting({"platform", "contact", "How visitors reach the operator."}, HANSA_AT(platform.contact),
                   ReasonCode::allows_text, is_front_text),
      text_setting({"platform", "join", "Extra instructions for joining, which the front page shows as plain text."},
                   HANSA_AT(platform.join), ReasonCode::allows_text, is_front_text),

      switch_setting({"platform", "passwords",
                      "Let people without an identity provider set a password. It is off if this key is left out."},
                     HANSA_AT(platform.passwords)),
      switch_setting({"platform", "applications", "With passwords: let visitors apply without a link of invitation."},
                     HANSA_AT(platform.applications)),

      text_setting({"platform", "oidc_issuer",
                    "The issuer URL of the OpenID Connect provider. Without a provider, people sign in with a link of "
                    "invitation, or with a password if passwords is on."},
                   HANSA_AT(platform.oidc.issuer), ReasonCode::allows_issuer, is_issuer_or_empty),
      text_setting({"platform", "oidc_client_id", "The id of this site's client at the provider."},
                   HANSA_AT(platform.oidc.client_id), ReasonCode::allows_line, is_oidc_word),
      optional_path_setting({"platform", "oidc_client_secret_file",
                             "The file with that client's secret, mode 0600. Empty: a public client."},
                            HANSA_AT(platform.oidc.client_secret_file)),
      optional_path_setting(
          {"platform", "oidc_ca_file", "The authorities of the provider's certificate (PEM). Empty: the system's."},
          HANSA_AT(platform.oidc.ca_file)),
      text_setting({"platform", "oidc_title", "What the page's button calls the provider."},
                   HANSA_AT(platform.oidc.title), ReasonCode::allows_line, is_oidc_word),
      text_setting({"platform", "oidc_device_client_id",
                    "The id of a second client at the provider, which hansa login uses. Without it, hansa login uses "
                    "oidc_client_id."},
                   HANSA_AT(platform.oidc.device_client_id), ReasonCode::allows_line, is_oidc_word),
      optional_path_setting({"platform", "oidc_device_client_secret_file",
                             "The file with the second client's secret, mode 0600. Empty: a public client."},
                            HANSA_AT(platform.oidc.device_client_secret_file)),
      list_setting({"platform", "oidc_tenants", "The ids of the Entra tenants whose people may sign in."},
                   HANSA_AT(platform.oidc.tenants), ReasonCode::allows_oidc_names, is_oidc_name),
      list_setting({"platform", "oidc_audiences", "What ID tokens may name as their audience, beside the client's id."},
                   HANSA_AT(platform.oidc.audiences), ReasonCode::allows_oidc_names, is_oidc_name),

      number_setting({"platform", "organisations_max", "The most organisations, without rejected ones."},
                     HANSA_AT(platform.organisations_max), 1, 100'000),
      number_setting(
          {"platform", "pending_max", "The most registrations that wait for approval. 0 closes registration."},
          HANSA_AT(platform.pending_max), 0, 10'000),
      number_setting({"platform", "registrations_per_hour_max", "The most registrations of all people in an hour."},
                     HANSA_AT(platform.registrations_per_hour_max), 1, 10'000),
      number_setting(
          {"platform", "members_max", "The most members of one organisation, and the most open links to it."},
          HANSA_AT(platform.members_max), 1, 1'000),
      optional_path_setting({"platform", "templates", "The catalogue of job templates. hansa reload takes it up."},
                            HANSA_AT(platform.templates)),
      switch_setting(
          {"platform", "separate_networks_only",
           "Run organisations' jobs only at sites that announce a separate network for each job, also for pods."},
          HANSA_AT(platform.separate_networks_only)),
      switch_setting({"platform", "isolating_hosts_only",
                      "Send organisations' jobs only to sites that keep guests apart. This site must keep guests apart "
                      "to run such jobs itself, even if this key is off."},
                     HANSA_AT(platform.isolating_hosts_only)),
      switch_setting({"platform", "sandboxing_hosts_only",
                      "Send organisations' jobs only to Kubernetes sites, and to sites whose test job ran in a "
                      "sandbox. This needs isolating_hosts_only. It is off if this key is left out."},
                     HANSA_AT(platform.sandboxing_hosts_only)),
  };
}

}  // namespace hansa

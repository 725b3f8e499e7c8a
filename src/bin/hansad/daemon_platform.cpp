#include "actors/controller_client.hpp"
#include "src/base/keys/sodium.hpp"
#include "src/bin/hansad/daemon_parts.hpp"
#include "src/platform/changes/change_log.hpp"
#include "src/platform/orgs/directory.hpp"
#include "src/platform/sign_in/credentials.hpp"
#include "src/platform/sign_in/passwords.hpp"
#include "src/platform/sign_in/provider.hpp"
#include "src/site/config/client_secret.hpp"
#include "src/site/store/platform_store.hpp"

namespace hansa {

// The order matters: each member may use those above it, and is destroyed before them.
struct PlatformParts {
  std::unique_ptr<platform::PlatformStore> store;
  std::unique_ptr<platform::Directory> directory;
  std::unique_ptr<platform::Credentials> credentials;
  std::unique_ptr<platform::ChangeLog> changes;
  std::unique_ptr<platform::Provider> provider;
  std::unique_ptr<platform::Passwords> passwords;
};

namespace {

std::string page_url(const SiteConfig& config) {
  const auto& url = config.platform.url;
  if (!url.empty() || config.http.empty()) return url.substr(0, url.find_last_not_of('/') + 1);
  return (config.tls_certificate.empty() ? "http://" : "https://") + config.http;
}

platform::DirectoryOptions directory_options(const PlatformConfig& config, const SiteKeys& keys,
                                             std::function<WallTime()> clock) {
  const auto& secret = keys.identity_secret.bytes;
  return {.key = to_hex(content_hash("people " + std::string(secret.begin(), secret.end()))),
          .clock = std::move(clock),
          .organisations_max = config.organisations_max,
          .pending_max = config.pending_max,
          .registrations_per_hour_max = config.registrations_per_hour_max,
          .members_max = config.members_max};
}

// This does not contact the identity provider, so that a site can start while its provider is down.
Result<std::unique_ptr<platform::Provider>> provider_of(const OidcConfig& oidc, AdapterHost& adapters) {
  if (oidc.issuer.empty()) return std::unique_ptr<platform::Provider>();
  const auto secret = read_client_secret(oidc.client_secret_file);
  if (!secret) return secret.error();
  const auto device_secret = read_device_client_secret(oidc.device_client_secret_file);
  if (!device_secret) return device_secret.error();
  platform::Provider::Fields client{{"issuer", oidc.issuer},
                                    {"client_id", oidc.client_id},
                                    {"client_secret", *secret},
                                    {"ca_file", oidc.ca_file},
                                    {"device_client_id", oidc.device_client_id},
                                    {"device_client_secret", *device_secret}};
  for (const auto& tenant : oidc.tenants) client["tenants"] += tenant + '\n';
  for (const auto& audience : oidc.audiences) client["audiences"] += audience + '\n';
  return std::make_unique<platform::Provider>(oidc.title, client, adapters);
}

template <class Part>
Status keep_part(std::unique_ptr<Part>& place, Result<std::unique_ptr<Part>> opened) {
  if (!opened) return opened.error();
  place = std::move(*opened);
  return success();
}

}  // namespace

Status Daemon::Parts::open_platform(GatewayOptions& options) {
  auto& access = options.platform;
  access.url = page_url(config);
  access.is_url_configured = !config.platform.url.empty();
  access.in_doubt_before = [this] { return sealed_changes->in_doubt_before(); };
  if (!config.platform.enabled) return success();
  platform_parts = std::make_shared<PlatformParts>();
  auto& parts = *platform_parts;
  const auto now = [this] { return clock.now().wall; };

  auto kept = keep_part(parts.store, platform::PlatformStore::open(config.state + "/" + platform::store_file_name));
  if (!kept) return kept;

  kept = keep_part(parts.directory,
                   platform::Directory::open(*parts.store, directory_options(config.platform, keys, now)));
  if (!kept) return kept;
  access.directory = parts.directory.get();
  access.separate_networks_only = config.platform.separate_networks_only;
  access.isolating_hosts_only = config.platform.isolating_hosts_only;
  access.sandboxing_hosts_only = access.isolating_hosts_only && config.platform.sandboxing_hosts_only;

  kept = keep_part(parts.credentials, platform::Credentials::open(*parts.store, now));
  if (kept) kept = keep_part(parts.changes, platform::ChangeLog::open(*parts.store));
  if (kept) kept = keep_part(parts.provider, provider_of(config.platform.oidc, *runtime));
  if (!kept) return kept;
  access.credentials = parts.credentials.get();
  access.provider = parts.provider.get();
  storage_meter =
      std::make_unique<StorageMeter>(ControllerClient(addresses), *parts.directory, *volume_service, *runtime);
  if (config.platform.passwords) {
    const auto instant = [this] { return clock.now().instant; };
    parts.passwords = std::make_unique<platform::Passwords>(*parts.store, *parts.credentials, instant, *runtime);
  }
  access.passwords = parts.passwords.get();
  access.takes_applications = config.platform.applications && !parts.provider;

  return mail ? open_platform_mail(access) : success();
}

Status Daemon::Parts::open_platform_mail(PlatformAccess& access) {
  access.approved = [this](const std::string& organisation) { platform_mail->approved(organisation); };
  access.account_changed = [this](const AccountChange& change) { platform_mail->account_changed(change); };
  const PlatformMail::Options options{
      .name = config.platform.name.empty() ? "Hansa" : config.platform.name,
      .url = access.url,
      .results_kept = config.limits.history,
      .utc_offset_minutes = config.billing.utc_offset_minutes,
      .clock = [this] { return clock.now().wall; },
      .is_discarded = [this](const JobId& job) { return staging->are_results_deleted(job); },
      .controller = ControllerClient(addresses),
      .api = [this]() -> ApiHandler& { return *api; }};
  return keep_part(platform_mail, PlatformMail::open(options, *platform_parts->store, *mail, *runtime));
}

// Returns the platform's change log, or null without a platform. Each later change of its records is sent to peers.
platform::ChangeLog* Daemon::Parts::watch_platform_changes() {
  if (!platform_parts) return nullptr;
  platform_parts->store->on_change([this] { sealed_changes->send(); });
  return platform_parts->changes.get();
}

bool Daemon::Parts::is_suspended(const std::string& user) const {
  const auto id = organisation_id_of(user);
  if (id.empty() || !platform_parts) return false;
  const auto organisation = platform_parts->directory->organisation(id);
  return organisation && organisation->state == platform::OrgState::suspended;
}

}  // namespace hansa

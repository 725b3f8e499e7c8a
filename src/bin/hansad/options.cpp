#include "src/bin/hansad/options.hpp"

#include <pwd.h>
#include <sys/resource.h>
#include <unistd.h>

#include "protocol/copies/holders.hpp"
#include "src/files/images/unpack.hpp"
#include "src/gateway/site/front_page.hpp"
#include "src/site/config/addresses.hpp"
#include "src/site/config/advice.hpp"
#include "src/site/config/tuning.hpp"

namespace hansa {
namespace {

// Connections must leave descriptors for operators, runs and the journal.
GatewayLimits gateway_limits(const LimitsConfig& config) {
  GatewayLimits limits{.user_share_percent = config.user_share_percent,
                       .request_memory_bytes = config.request_memory_bytes};
  if (rlimit files{}; getrlimit(RLIMIT_NOFILE, &files) == 0) {
    limits.connections_max = std::min<std::size_t>(limits.connections_max, files.rlim_cur / 2);
    limits.anonymous_max = std::min<std::size_t>(limits.anonymous_max, files.rlim_cur / 16);
  }
  return limits;
}

// Whom a run's files belong to: the user that jobs run as.
std::optional<staging::Owner> owner_of_jobs(const SiteConfig& config) {
  if (geteuid() != 0) return std::nullopt;
  const auto name = config.backend.run_as.empty() ? config.backend.guest_user : config.backend.run_as;
  const auto* account = getpwnam(name.c_str());
  if (!account) return std::nullopt;
  return staging::Owner{account->pw_uid, account->pw_gid};
}

std::vector<std::string> or_else(const std::vector<std::string>& said, const std::string& otherwise) {
  if (!said.empty() || otherwise.empty()) return said;
  return {otherwise};
}

}  // namespace

ProtocolRange spoken_by(const SiteConfig& config) {
  return {.oldest = spoken_versions.oldest, .newest = config.link.protocol_max};
}

ControllerOptions controller_options(const SiteConfig& config, const SiteKeys& keys) {
  auto options = tuned_controller(config);
  options.site = config.site;
  options.region = config.region;
  options.version = hansa_version;
  options.backend = config.backend.kind;
  options.labels = config.labels;
  options.labels.emplace_back(charges_label);
  options.labels.emplace_back(rentals_label);
  options.labels.emplace_back(through_centres_label);
  if (!config.billing.currency.empty()) options.labels.push_back(std::string(currency_label) + config.billing.currency);
  if (!config.title.empty()) options.labels.push_back(std::string(title_label) + config.title);
  if (!config.contact.empty()) options.labels.push_back(std::string(contact_label) + config.contact);
  for (const auto& holder : config.copy_holders) options.labels.push_back(std::string(holder_label) + holder);
  for (const auto& dataset : config.datasets) options.datasets.push_back(dataset.name);
  options.endpoints = or_else(config.advertise, config.listen);
  options.bulk_endpoints = or_else(config.bulk_advertise, config.bulk_listen);
  options.transport_key = keys.transport;
  options.protocol = spoken_by(config);
  options.reruns_pass_limits = config.reruns_pass_limits;
  options.names_home_node = true;
  options.uses_hosts_without_sandbox = config.platform.enabled && !config.platform.sandboxing_hosts_only;
  return options;
}

// The cache lies where the machines that run jobs see it.
staging::VolumeOptions volume_options(const SiteConfig& config, const BootId& boot) {
  const auto shared = config.backend.traits().runs_folder;
  const images::UnpackLimits unpacked{std::min(config.images.unpacked_bytes_max, config.volumes.cache_bytes_max),
                                      config.images.files_max, config.limits.disk_free_bytes_min};
  const auto* kind = find_backend(config.backend.kind);
  const auto prepare = kind != nullptr ? kind->prepare_image : nullptr;
  return {.self = config.site,
          .boot = to_hex(boot),
          .store_folder = config.state + "/volumes",
          .cache_folder = (shared.empty() ? config.state : shared) + "/cache",
          .limits = {config.volumes.bytes_max, config.volumes.files_max},
          .quota_bytes = config.volumes.quota_bytes,
          .cache_bytes_max = config.volumes.cache_bytes_max,
          .disk_free_min = config.limits.disk_free_bytes_min,
          .public_names = config.volumes.public_names,
          .retention = config.limits.retention,
          .workspace_save = config.volumes.workspace_save,
          .unpack_image = [unpacked, prepare, own = config.backend.own](const auto& layout, const auto& target,
                                                                        const auto& stop) -> Result<std::uint64_t> {
            if (prepare == nullptr) return images::unpack(layout, target, unpacked, stop);
            const auto prepared = prepare(own, layout, target, unpacked, stop);
            return prepared ? Result<std::uint64_t>(0) : prepared.error();
          }};
}

staging::StagingOptions staging_options(const SiteConfig& config) {
  staging::StagingOptions options;
  options.self = config.site;
  options.state_folder = config.state;
  options.owner = owner_of_jobs(config);
  options.chunks.bytes_max = config.limits.chunk_store_bytes_max;
  options.chunks.present_for_all = config.limits.chunks_present_for_all && !config.platform.enabled;
  options.upload_share_percent = config.limits.upload_share_percent;
  options.deleted_kept_for = config.limits.retention;
  options.input_limits.bytes_max = config.limits.bundle_bytes_max;
  options.input_limits.entries_max = config.limits.bundle_files_max;
  options.output_limits.bytes_max = config.limits.output_bytes_max;
  options.output_limits.entries_max = config.limits.bundle_files_max;
  options.joins_only_tables = config.write_back_joins_only_tables;
  options.checkpoint_every = config.limits.checkpoint_every;
  options.disk_free_min = config.limits.disk_free_bytes_min;
  return options;
}

ZmqTransportOptions transport_options(const SiteConfig& config, const SiteKeys& keys) {
  ZmqTransportOptions options;
  options.public_key = keys.transport;
  options.secret_key = keys.transport_secret.bytes;
  if (!config.listen.empty()) options.listen = {config.listen};
  if (!config.bulk_listen.empty()) options.bulk_listen = {config.bulk_listen};
  const auto ms = [](Duration time) { return std::chrono::duration_cast<std::chrono::milliseconds>(time); };
  options.handshake_time = ms(config.link.handshake);
  options.heartbeat_interval = ms(config.link.heartbeat);
  options.silence_max = ms(config.link.silence_max);
  return options;
}

GatewayOptions gateway_options(const SiteConfig& config, const StoreId& store, const std::string& token) {
  GatewayOptions options;
  options.site = config.site;
  options.store = store;
  options.version = hansa_version;
  options.socket_path = config.socket;
  options.http_address = config.http;
  options.token = token;
  options.callers = {.show_all_jobs = config.show_jobs == "all",
                     .tokens_are_local_users = config.tokens_are_local_users};
  options.http_hosts = config.http_hosts;
  for (const auto& text : config.trusted_proxies) {
    if (const auto range = parse_ip_range(text)) options.trusted_proxies.push_back(*range);
  }
  if (config.withhold_secrets)
    options.withholds = config.withhold_credentials ? Withholding::credentials : Withholding::secret_names;
  options.travel_needs_evidence = config.travel_needs_evidence;
  options.travel_checks_misses = config.travel_checks_misses;
  options.joins_only_tables = config.write_back_joins_only_tables;
  options.travel_on_request = config.travel == "on_request";
  options.tls_certificate = config.tls_certificate;
  options.tls_key = config.tls_key;
  options.serve_http_without_tls = config.serve_http_without_tls;
  options.limits = gateway_limits(config.limits);
  options.script_bytes_max = config.limits.script_bytes_max;
  options.submissions_per_request_max = config.limits.submissions_per_request_max;
  options.array_tasks_max = config.limits.array_tasks_max;
  options.bundle_bytes_max = config.limits.bundle_bytes_max;
  options.folder_bytes_max = std::min(config.limits.folder_bytes_max, config.limits.bundle_bytes_max);
  options.bundle_files_max = config.limits.bundle_files_max;
  return options;
}

EnrolmentEndpoints enrolment_endpoints(const SiteConfig& config) {
  EnrolmentEndpoints made{.listen = config.enrol_listen, .advertise = config.enrol_advertise};
  constexpr std::uint16_t above = 2;  // listen, bulk_listen, and then this
  const auto listen = parse_endpoint(config.listen);
  if (made.listen.empty() && listen && listen->port < 65'535 - above) {
    made.listen = Endpoint{listen->host, static_cast<std::uint16_t>(listen->port + above)}.text();
  }
  const auto desk = parse_endpoint(made.listen);
  if (!desk || !made.advertise.empty()) return made;
  for (const auto& outside : config.advertise) {
    const auto endpoint = parse_endpoint(outside);
    if (endpoint) made.advertise.push_back(Endpoint{endpoint->host, desk->port}.text());
  }
  return made;
}

std::shared_ptr<FrontPage> front_page_of(const SiteConfig& config) {
  const auto& platform = config.platform;
  if (!platform.front_page) return nullptr;
  const auto& site = config.title.empty() ? config.site.value : config.title;
  return std::make_shared<FrontPage>(FrontPage::About{.name = platform.name.empty() ? site : platform.name,
                                                      .contact = platform.contact,
                                                      .join = platform.join,
                                                      .currency = config.billing.currency});
}

Proxies proxies_of(const SiteConfig& config) {
  Proxies proxies;
  const auto& wanted = config.link;
  proxies.proxy = parse_proxy(wanted.proxy);
  if (!proxies.proxy && wanted.proxy_from_environment) {
    auto found = proxies_of_environment();
    if (!found) {
      log_event(LogSeverity::warn, "proxy", {{"text", found.error().text}});
      return proxies;
    }
    proxies = std::move(*found);
    for (const auto& futile : proxies.proxy ? futile_proxy_exemptions(proxies.exempt) : std::vector<Reason>())
      log_event(LogSeverity::warn, "proxy", {{"text", to_text(futile)}});
  }
  proxies.exempt.insert(proxies.exempt.end(), wanted.no_proxy.begin(), wanted.no_proxy.end());
  if (proxies.proxy) log_event(LogSeverity::info, "proxy", {{"endpoint", proxies.proxy->endpoint}});
  return proxies;
}

LogStyle log_style_of(const SiteConfig& config) {
  return config.log_format == LogFormat::json ? LogStyle::json : LogStyle::text;
}

std::vector<KnownSite> known_sites(const std::vector<PeerConfig>& peers) {
  std::vector<KnownSite> known;
  for (const auto& peer : peers) known.push_back({peer.address.site, peer.identity, peer.address, peer.is_outer});
  return known;
}

}  // namespace hansa

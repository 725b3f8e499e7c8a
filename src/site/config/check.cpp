#include "src/site/config/check.hpp"

#include <algorithm>
#include <set>

#include "messages/centres.hpp"
#include "messages/config.hpp"
#include "src/site/config/addresses.hpp"

namespace hansa {
namespace {

Status derive_bulk_listen(SiteConfig& config) {
  if (config.listen.empty()) return success();
  auto endpoint = parse_endpoint(config.listen);
  if (!endpoint) return endpoint.error();
  if (endpoint->port == 65'535) {
    return usage_error(ReasonCode::bulk_listen_needed);
  }
  ++endpoint->port;
  config.bulk_listen = endpoint->text();
  return success();
}

// What others dial is what we listen on, unless that names no address at all.
Status derive_advertised(const char* key, const std::string& listen, std::vector<std::string>& advertised) {
  if (listen.empty()) return success();
  const auto endpoint = parse_endpoint(listen);
  if (!endpoint) return endpoint.error();
  if (endpoint->is_wildcard()) {
    return usage_error({ReasonCode::advertise_needed, {{"key", key}, {"listen", listen}}});
  }
  advertised = {listen};
  return success();
}

// Behind a NAT the port for files is as far from that for messages outside as it is inside.
Status derive_bulk_advertised(SiteConfig& config) {
  const auto listen = parse_endpoint(config.listen);
  const auto bulk_listen = parse_endpoint(config.bulk_listen);
  const bool is_beside = listen && bulk_listen && listen->host == bulk_listen->host;
  if (!is_beside) return derive_advertised("bulk_advertise", config.bulk_listen, config.bulk_advertise);
  for (const auto& outside : config.advertise) {
    const auto endpoint = parse_endpoint(outside);
    if (!endpoint) return endpoint.error();
    const int port = endpoint->port + bulk_listen->port - listen->port;
    if (port < 1 || port > 65'535) {
      return usage_error({ReasonCode::bulk_advertise_needed, {{"endpoint", outside}}});
    }
    config.bulk_advertise.push_back(Endpoint{endpoint->host, static_cast<std::uint16_t>(port)}.text());
  }
  return success();
}

Status complete(SiteConfig& config, const LeftOut& left_out) {
  if (left_out.bulk_listen) {
    if (auto status = derive_bulk_listen(config); !status) return status;
  }
  if (left_out.advertise) {
    if (auto status = derive_advertised("advertise", config.listen, config.advertise); !status) return status;
  }
  return left_out.bulk_advertise ? derive_bulk_advertised(config) : success();
}

Status check_addresses(const SiteConfig& config) {
  if (config.listen.empty() != config.bulk_listen.empty()) {
    return usage_error(ReasonCode::listen_half_set);
  }
  if (!config.listen.empty() && config.listen == config.bulk_listen) {
    return usage_error({ReasonCode::bulk_listen_same, {{"endpoint", config.listen}}});
  }
  const auto http = "tcp://" + config.http;
  if (!config.http.empty() && (http == config.listen || http == config.bulk_listen)) {
    return usage_error({ReasonCode::http_port_shared, {{"address", config.http}}});
  }
  if (config.platform.enabled && config.http.empty()) {
    return usage_error(ReasonCode::platform_needs_http);
  }
  if (config.tls_certificate.empty() != config.tls_key.empty()) {
    return usage_error(ReasonCode::tls_half_set);
  }
  if (config.platform.oidc.issuer.empty() != config.platform.oidc.client_id.empty()) {
    return usage_error(ReasonCode::oidc_half_set);
  }
  if (config.platform.applications && !config.platform.passwords) {
    return usage_error(
        {ReasonCode::key_needs_key, {{"key", "platform.applications"}, {"other", "platform.passwords"}}});
  }
  if (config.platform.oidc.device_client_id.empty() && !config.platform.oidc.device_client_secret_file.empty()) {
    return usage_error(
        {ReasonCode::key_needs_key,
         {{"key", "platform.oidc_device_client_secret_file"}, {"other", "platform.oidc_device_client_id"}}});
  }
  const bool in_the_clear = config.tls_certificate.empty() && !config.serve_http_without_tls;
  if (!config.http.empty() && !is_loopback_address(config.http) && in_the_clear) {
    return usage_error({ReasonCode::http_needs_tls, {{"address", config.http}}});
  }
  // As the kernel has it: sun_path.
  if (config.socket.size() > 107) {
    return usage_error({ReasonCode::socket_path_too_long, {{"bytes", config.socket.size()}}});
  }
  return success();
}

Status check_times(const SiteConfig& config) {
  if (config.link.silence_max <= config.link.heartbeat) {
    return usage_error(ReasonCode::silence_below_heartbeat);
  }
  if (config.placement.bid_valid < config.placement.answer_by) {
    return usage_error(ReasonCode::bids_expire_early);
  }
  return success();
}

Status check_tables(const SiteConfig& config) {
  std::set<std::string> pools;
  for (const auto& pool : config.pools) {
    if (!pools.insert(pool.name).second) return usage_error({ReasonCode::pool_twice, {{"pool", pool.name}}});
  }
  for (const auto& kind : backend_kinds()) {
    if (kind.check == nullptr) continue;
    if (auto status = kind.check(config.backend.own, config.pools); !status) return status;
  }
  std::set<SiteName> names;
  std::set<TransportKey> keys;
  for (const auto& peer : config.peers) {
    const auto& address = peer.address;
    if (address.site == config.site) return usage_error({ReasonCode::peer_is_itself, {{"name", address.site.value}}});
    if (!names.insert(address.site).second)
      return usage_error({ReasonCode::peer_twice, {{"name", address.site.value}}});
    if (!keys.insert(address.key).second) {
      return usage_error({ReasonCode::peer_key_twice, {{"name", address.site.value}}});
    }
  }
  return success();
}

Status check_centre(const SiteConfig& config) {
  if (!config.centre_margin) {
    const auto outer = std::ranges::find_if(config.peers, &PeerConfig::is_outer);
    if (outer == config.peers.end()) return success();
    return usage_error({ReasonCode::outer_peer_needs_centre, {{"name", outer->address.site.value}}});
  }
  if (!config.pools.empty()) return usage_error({ReasonCode::centre_has_pool, {{"pool", config.pools.front().name}}});
  if (config.backend.traits().pools_from.empty()) return success();
  return usage_error({ReasonCode::centre_has_cluster, {{"backend", config.backend.kind}}});
}

}  // namespace

Status complete_and_check(SiteConfig& config, const LeftOut& left_out) {
  if (config.site.empty()) return usage_error(ReasonCode::site_name_missing);
  if (auto status = complete(config, left_out); !status) return status;
  if (auto status = check_addresses(config); !status) return status;
  if (auto status = check_times(config); !status) return status;
  if (auto status = check_centre(config); !status) return status;
  return check_tables(config);
}

}  // namespace hansa

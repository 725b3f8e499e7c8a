#include "src/site/config/advice.hpp"

#include <algorithm>
#include <memory>
#include <utility>

#include "messages/config.hpp"
#include "messages/policy.hpp"
#include "messages/pools.hpp"
#include "src/backends/shared/environment/accelerators.hpp"
#include "src/base/os/file_identity.hpp"
#include "src/base/os/ip_range.hpp"
#include "src/base/os/nearest_existing.hpp"
#include "src/base/os/proxy.hpp"
#include "src/scheduling/policy/matching.hpp"
#include "src/site/config/changed_prices.hpp"
#include "src/site/config/known_names.hpp"
#include "src/site/config/policy_advice.hpp"
#include "src/site/config/policy_file.hpp"
#include "src/site/config/setting.hpp"

namespace hansa {

static bool reaches_other_machines(const std::vector<std::string>& endpoints) {
  return std::any_of(endpoints.begin(), endpoints.end(), [](std::string_view endpoint) {
    const auto address = endpoint.substr(endpoint.rfind('/') + 1);
    return !is_loopback_address(address) && !address.starts_with("localhost:");
  });
}

std::vector<std::string> unwise_settings(const SiteConfig& config) {
  std::vector<std::string> warnings;
  const auto warn_if = [&](bool is_unwise, const char* text) {
    if (is_unwise) warnings.emplace_back(text);
  };
  const bool has_distant_peer = std::any_of(config.peers.begin(), config.peers.end(), [](const PeerConfig& peer) {
    return reaches_other_machines(peer.address.endpoints);
  });
  warn_if(has_distant_peer && !config.advertise.empty() && !reaches_other_machines(config.advertise),
          "advertise is a loopback address, which peers on other machines can't reach: set listen or advertise");
  warn_if(!config.http.empty() && !is_loopback_address(config.http) && config.tls_certificate.empty(),
          "http serves tokens and scripts unencrypted: set tls_certificate and tls_key");
  const auto of_backend = config.backend.traits().warnings;
  warnings.insert(warnings.end(), of_backend.begin(), of_backend.end());
  warn_if(config.link.protocol_max < spoken_versions.newest,
          "link.protocol_max holds a newer protocol back: remove it when all sites are upgraded");
  warn_if(config.limits.chunk_store_bytes_max < config.limits.bundle_bytes_max,
          "limits.chunk_store_bytes_max is below limits.bundle_bytes_max: the largest allowed inputs don't fit");
  warn_if(config.limits.disk_free_bytes_min == 0,
          "limits.disk_free_bytes_min is 0: the site accepts jobs on a full disk");
  warn_if(config.limits.retention < std::chrono::hours(24),
          "limits.retention_s is less than a day: this site forgets runs before a restored peer can ask about them");
  return warnings;
}

std::vector<std::string> machine_warnings(const SiteConfig& config) {
  std::vector<std::string> warnings;
  if (file_system_of(open_path_of_folder(nearest_existing(config.state)).get()) == NFS_SUPER_MAGIC) {
    warnings.push_back(
        "state: " + config.state +
        " is on NFS, where the journal is not safe: use a local disk; Slurm's nodes need only slurm.runs");
  }
  for (const auto& pool : config.pools) {
    if (!pool.has_accelerators() || find_vendor(pool.model) != nullptr || !config.backend.traits().runs_programs)
      continue;
    warnings.push_back("pool " + pool.name + ": the model '" + pool.model +
                       "' is unknown, so jobs get NVIDIA's CUDA_VISIBLE_DEVICES: name its vendor, as in nvidia-a100, "
                       "amd-mi300x, hygon-k100 or huawei-ascend910b");
  }
  if (const auto* kind = find_backend(config.backend.kind); kind != nullptr && kind->machine_warnings != nullptr) {
    for (const auto& reason : kind->machine_warnings(config.backend.own, config.pools))
      warnings.push_back(to_text(reason));
  }
  return warnings;
}

// Asks the real matcher whether the entry exempts the host that it names. Digits that are no address name no host.
static bool can_exempt_a_host(const std::string& entry) {
  if (entry == "*" || parse_ipv4_range(entry)) return true;
  const bool is_ipv6 = parse_ip_address(entry).has_value();
  const auto named = is_ipv6 ? "[" + entry + "]" : entry.substr(std::min(entry.find_first_not_of("*."), entry.size()));
  const auto host = named.substr(0, named.find(':'));
  if (host.find_first_not_of("0123456789.-") == std::string::npos && !parse_ipv4_range(host)) return false;
  const Proxies proxies{.proxy = Proxy{}, .exempt = {entry}};
  return proxies.to(named) == nullptr;
}

std::vector<Reason> futile_proxy_exemptions(const std::vector<std::string>& entries) {
  std::vector<Reason> found;
  for (const auto& entry : entries) {
    if (!can_exempt_a_host(entry)) found.push_back({ReasonCode::proxy_exemption_futile, {{"entry", entry}}});
  }
  return found;
}

std::vector<Reason> likely_slips(const SiteConfig& config) {
  auto slips = futile_proxy_exemptions(config.link.no_proxy);
  for (const auto& dataset : config.datasets) {
    if (const auto place = place_of_setting(dataset.name); !place.empty())
      slips.push_back(
          {ReasonCode::setting_read_as_name, {{"key", dataset.name}, {"table", "[datasets]"}, {"right", place}}});
  }
  if (may_lack_members(config.state)) return slips;
  const auto known = known_names_of(config).sites;
  const auto check = [&](const char* key, const std::string& name) {
    if (std::ranges::none_of(known, [&](const std::string& site) { return is_meant(name, site); }))
      slips.push_back({ReasonCode::rule_site_unknown, {{"table", key}, {"site", name}}});
  };
  for (const auto& host : config.trusted_hosts) check("trusted_hosts", host);
  for (const auto& holder : config.copy_holders) check("copy_holders", holder);
  return slips;
}

Reason place_of_setting(std::string_view key) {
  std::string tables;
  for (const auto& setting : all_settings()) {
    if (setting.key != key) continue;
    if (setting.table.empty()) return ReasonCode::above_tables;
    tables += (tables.empty() ? "[" : ", [") + setting.table + "]";
  }
  return tables.empty() ? Reason() : Reason(ReasonCode::below_table, {{"tables", tables}});
}

static Reason with_other_file(Reason why, const char* file, const Reason& place, bool is_table) {
  if (place.empty() && !is_table) return why;
  Reason both(ReasonCode::setting_of_other_file, {{"why", std::move(why)}, {"file", file}});
  if (!is_table) both.values.emplace_back("right", place);
  return both;
}

Reason with_place_in_config(Reason why, std::string_view key) {
  const auto is_in_it = [&](const Setting& setting) { return !key.empty() && setting.table == key; };
  const bool is_table = key == "pool" || key == "peer" || std::ranges::any_of(all_settings(), is_in_it);
  return with_other_file(std::move(why), "hansad.toml", place_of_setting(key), is_table);
}

Reason with_place_in_policy(Reason why, std::string_view key) {
  const std::string name(key);
  const auto is_in_sample = [](const std::string& text) { return sample_policy().contains(text); };
  const bool is_table = is_in_sample("[" + name + "]") || is_in_sample("[" + name + ".");
  return with_other_file(std::move(why), "policy.toml", place_of_policy_key(name), is_table);
}

Reason warning_of_unpriced_pools(const SiteConfig& config, PolicyRules rules) {
  const auto changed = load_prices(config);
  if (!changed || !config.backend.traits().pools_from.empty()) return {};
  auto policy = make_policy(with_prices(std::move(rules), *changed));
  if (!policy) policy = std::make_shared<const Policy>();
  const auto is_sold = [](const Pool& pool) { return pool.price_per_unit_hour > 0; };
  if (!policy->names_prices() && std::ranges::none_of(config.pools, is_sold)) return {};
  std::string names;
  for (const auto& pool : config.pools) {
    if (!policy->has_price(pool)) names += (names.empty() ? "" : ", ") + pool.name;
  }
  if (names.empty()) return {};
  return {config.billing.require_prices ? ReasonCode::unpriced_pools_are_closed : ReasonCode::unpriced_pools_are_free,
          {{"pools", names}}};
}

bool is_turned_on(std::string_view name, const SiteConfig& config) {
  return std::ranges::any_of(all_settings(), [&](const Setting& setting) {
    return setting.name() == name && setting.write(config) == "true";
  });
}

static bool is_reloaded(const Setting& setting, const SiteConfig& before, const SiteConfig& now) {
  const auto name = setting.name();
  const bool keeps_tls = !before.tls_certificate.empty() && !now.tls_certificate.empty();
  return name == "log_level" || name == "log_format" || name == "policy" || name == "platform.templates" ||
         setting.table == "backup" || (keeps_tls && name.starts_with("tls_"));
}

bool awaits_reload(const SiteConfig& in_force, const SiteConfig& now) {
  const auto is_changed = [&](const Setting& setting) {
    return is_reloaded(setting, in_force, now) && setting.write(in_force) != setting.write(now);
  };
  return in_force.peers != now.peers || (in_force.backend.traits().reloads_pools && in_force.pools != now.pools) ||
         std::ranges::any_of(all_settings(), is_changed);
}

std::vector<std::string> keys_awaiting_restart(const SiteConfig& started_with, const SiteConfig& now) {
  std::vector<std::string> keys;
  for (const auto& setting : all_settings()) {
    if (!is_reloaded(setting, started_with, now) && setting.write(started_with) != setting.write(now))
      keys.push_back(setting.name());
  }
  if (started_with.pools != now.pools && !started_with.backend.traits().reloads_pools) keys.emplace_back("pool");
  if (started_with.datasets != now.datasets) keys.emplace_back("datasets");
  return keys;
}

}  // namespace hansa

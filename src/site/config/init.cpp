#include "src/site/config/init.hpp"

#include <pwd.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <thread>

#include "hansa/types/money.hpp"
#include "messages/config.hpp"
#include "messages/site_files.hpp"
#include "src/backends/process/machine_pools.hpp"
#include "src/base/keys/secret_file.hpp"
#include "src/base/keys/sodium.hpp"
#include "src/site/config/check.hpp"
#include "src/site/config/disk_limits.hpp"
#include "src/site/config/inventory.hpp"
#include "src/site/config/policy_file.hpp"
#include "src/site/config/setting.hpp"

namespace hansa {
namespace {

namespace fs = std::filesystem;

// Takes away again what an init wrote that did not come to its end.
class Undo {
 public:
  ~Undo() {
    std::error_code ignored;
    for (auto path = written_.rbegin(); path != written_.rend(); ++path) fs::remove(*path, ignored);
  }
  void add(const fs::path& path) { written_.push_back(path); }
  void keep() { written_.clear(); }

 private:
  std::vector<fs::path> written_;
};

// This machine, as one node.
Pool pool_of_this_machine() {
  const auto pages = ::sysconf(_SC_PHYS_PAGES);
  const auto page_bytes = ::sysconf(_SC_PAGE_SIZE);
  const auto memory_gb =
      pages > 0 ? static_cast<std::uint64_t>(pages) * static_cast<std::uint64_t>(page_bytes) >> 30 : 0;
  Pool pool{.name = "cpu", .nodes = 1};
  pool.per_node.cores = std::max(1u, std::thread::hardware_concurrency());
  pool.per_node.memory_mib = std::max<std::uint64_t>(1, memory_gb) * 1024;
  return pool;
}

Status put_tables(SiteConfig& config, const InitOptions& options) {
  for (const auto& text : options.pools) {
    auto pool = parse_pool(text);
    if (!pool) return pool.error();
    config.pools.push_back(*pool);
  }
  const bool sees_its_own = !config.backend.traits().pools_from.empty();
  auto& machine = config.backend.own.of<ProcessSettings>();
  machine.pretend = options.pretends;
  if (config.pools.empty() && !sees_its_own) config.pools = divide_machine(pool_of_this_machine(), machine);
  for (const auto& text : options.peers) {
    auto peer = parse_peer(text);
    if (!peer) return peer.error();
    config.peers.push_back(*peer);
  }
  return success();
}

Status put_backend_keys(SiteConfig& config, const InitOptions& options) {
  for (const auto& setting : settings_of_backends()) {
    const auto given = options.backend_keys.find(setting.name());
    if (given == options.backend_keys.end()) continue;
    if (setting.table != config.backend.kind)
      return usage_error({ReasonCode::setting_of_other_backend, {{"key", setting.name()}, {"backend", setting.table}}});
    const auto& text = given->second;
    if (!setting.read(toml::value(text), config) && !setting.read(toml::array{text}, config))
      return usage_error({ReasonCode::option_value_not_allowed,
                          {{"key", setting.name()}, {"allowed", setting.allowed}, {"text", text}}});
  }
  return success();
}

void place_in_system(SiteConfig& config) {
  const std::string state = system_state_folder;
  config.state = state;
  config.audit = state + "/audit";
  config.tokens = state + "/tokens";
  config.socket = "/run/hansa/hansa.sock";
  if (::getpwnam("hansa") != nullptr) config.backend.guest_user = "hansa";
}

Result<SiteConfig> config_of(const InitOptions& options) {
  auto config = default_config(fs::absolute(options.folder).lexically_normal().string());
  while (config.folder.size() > 1 && config.folder.ends_with('/')) {
    config = default_config(config.folder.substr(0, config.folder.size() - 1));
  }
  auto name = parse_site_name(options.site);
  if (!name) return name.error();
  config.site = *name;
  config.region = options.region;
  config.listen = options.listen;
  config.bulk_listen = options.bulk_listen;
  config.advertise = options.advertise;
  config.bulk_advertise = options.bulk_advertise;
  config.http = options.http;
  config.title = options.title;
  config.billing.currency = standard_currency(options.currency);
  config.billing.utc_offset_minutes = options.utc_offset_minutes;
  config.billing.legal_name = options.legal_name;
  // Stricter than the defaults, which sites of release 0.1.0 rely on.
  config.withhold_secrets = true;
  config.withhold_credentials = true;
  config.billing.require_prices = true;
  config.travel_needs_evidence = true;
  config.travel_checks_misses = true;
  config.write_back_joins_only_tables = true;
  config.http_hosts = {"localhost"};
  config.show_jobs = "own";
  config.platform.passwords = true;
  config.platform.sandboxing_hosts_only = true;
  config.labels = options.labels;
  config.images.enabled = true;
  config.limits.follow_disks = true;
  config.link.proxy_from_environment = true;
  if (!options.backend.empty()) config.backend.kind = options.backend;
  config.backend.run_as = options.run_as;
  config.backend.module_paths = options.module_paths;
  config.backend.module_home = options.module_home;
  config.backend.offer_modules = options.module_paths.empty();  // the operator has not chosen those that were found
  for (const auto& kind : backend_kinds()) {
    if (kind.name == config.backend.kind && kind.set_up_new_site != nullptr) kind.set_up_new_site(config.backend.own);
  }
  if (options.is_system) place_in_system(config);
  if (auto status = put_backend_keys(config, options); !status) return status.error();
  if (auto status = put_tables(config, options); !status) return status.error();
  const LeftOut left_out{.bulk_listen = options.bulk_listen.empty(),
                         .advertise = options.advertise.empty(),
                         .bulk_advertise = options.bulk_advertise.empty()};
  if (auto status = complete_and_check(config, left_out); !status) return status.error();
  return config;
}

// The package has made an empty state folder already.
bool holds_something(const fs::path& path) {
  return fs::is_directory(path) ? !fs::is_empty(path) : fs::exists(path);
}

Status refuse_existing(const SiteConfig& config) {
  for (const auto& path :
       {config.folder + "/hansad.toml", config.policy, config.keys.identity, config.keys.transport, config.api_token}) {
    if (holds_something(path)) {
      return refusal({ReasonCode::site_exists, {{"folder", config.folder}, {"path", path}}});
    }
  }
  if (holds_something(config.state))
    return refusal({ReasonCode::state_without_site, {{"folder", config.folder}, {"path", config.state}}});
  return success();
}

Status make_folder(const fs::path& path, mode_t mode, Undo& undo) {
  if (fs::is_directory(path)) return success();
  if (::mkdir(path.c_str(), mode) != 0) {
    return internal_error(
        {ReasonCode::site_folder_not_made, {{"path", path.string()}, {"error", std::strerror(errno)}}});
  }
  undo.add(path);
  return success();
}

Status make_folders(const SiteConfig& config, Undo& undo) {
  fs::path path;
  for (const auto& part : fs::path(config.folder)) {
    path /= part;
    if (auto status = make_folder(path, 0755, undo); !status) return status;
  }
  // Others may pass through to a job's own folder below it, and see nothing on the way.
  return make_folder(config.state, 0711, undo);
}

Status write_text(const std::string& path, std::string_view text, Undo& undo) {
  undo.add(path);
  std::ofstream file(path, std::ios::binary);
  file << text;
  file.close();
  return file ? success()
              : Status(internal_error(
                    {ReasonCode::site_file_not_written, {{"path", path}, {"error", std::strerror(errno)}}}));
}

std::string first_policy(const std::string& time_zone) {
  constexpr std::string_view example = "#time_zone = \"Europe/Berlin\"";
  std::string text(sample_policy());
  if (!time_zone.empty()) text.replace(text.find(example), example.size(), "time_zone = \"" + time_zone + '"');
  return text;
}

Status write_config(SiteConfig config, const std::string& time_zone, Undo& undo) {
  const auto path = config.folder + "/hansad.toml";
  if (auto status = write_text(path, sample_config(config), undo); !status) return status;
  if (auto status = write_text(config.policy, first_policy(time_zone), undo); !status) return status;
  fit_limits_to(disks_of(config), config, [](std::string_view) { return false; });
  const auto loaded = load_config(path);
  if (!loaded) return loaded.error();
  if (*loaded != config) return internal_error({ReasonCode::config_reads_differently, {{"path", path}}});
  return success();
}

Status write_secrets(const SiteConfig& config, Undo& undo) {
  for (const auto& path : {config.keys.identity, config.keys.transport, config.api_token}) undo.add(path);
  if (auto status = save_keys(generate_keys(), config.keys); !status) return status;
  return write_secret_file(config.api_token, random_token() + '\n');
}

Status write_site(const SiteConfig& config, const std::string& time_zone) {
  if (auto status = refuse_existing(config); !status) return status;
  Undo undo;
  if (auto status = make_folders(config, undo); !status) return status;
  if (auto status = write_config(config, time_zone, undo); !status) return status;
  if (auto status = write_secrets(config, undo); !status) return status;
  undo.keep();
  Inventory(config).clear();
  return success();
}

}  // namespace

Status init_site(const InitOptions& options) {
  if (options.folder.empty()) return usage_error(ReasonCode::site_folder_needed);
  try {
    const auto config = config_of(options);
    if (!config) return config.error();
    return write_site(*config, options.time_zone);
  } catch (const std::exception& problem) {
    return internal_error({ReasonCode::site_not_created, {{"folder", options.folder}, {"error", problem.what()}}});
  }
}

}  // namespace hansa

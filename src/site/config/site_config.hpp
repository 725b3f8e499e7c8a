// Everything that an operator may decide about a site, as hansad.toml says it.
//
// A key is described once, in settings*.cpp or by its backend: name, meaning, default, what is allowed. Reading,
// checking, the messages about mistakes and the commented sample all come from that description. A key that is not
// known or a value that is not allowed stops the start with one sentence that names file, line and key: a typing error
// must never leave a default in force that nobody meant.
//
// Paths in the file are relative to its folder; here they are absolute.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "hansa/ports/transport.hpp"
#include "hansa/types/crypto.hpp"
#include "hansa/types/finance/payment.hpp"
#include "hansa/types/ids.hpp"
#include "hansa/types/resources.hpp"
#include "hansa/types/result.hpp"
#include "hansa/types/time.hpp"
#include "protocol/wire/versions.hpp"
#include "src/backends/registry.hpp"
#include "src/base/keys/site_keys.hpp"
#include "src/base/text/region_titles.hpp"
#include "src/site/config/backup_config.hpp"
#include "src/site/config/platform_config.hpp"
#include "src/site/config/volumes_config.hpp"

namespace hansa {

// A site known beforehand.
struct PeerConfig {
  PeerAddress address;
  IdentityKey identity;
  bool is_outer = false;  // the centre of another federation

  bool operator==(const PeerConfig&) const = default;
};

struct BackendConfig {
  std::string kind = "process";
  std::string run_as;  // empty, as root: each local user, and guest_user for others; else the daemon's user
  std::string guest_user = "nobody";
  Duration grace = std::chrono::seconds(10);
  std::string shim;  // empty: hansa-shim beside the daemon
  std::uint64_t run_disk_bytes_max = 0;
  std::uint64_t guest_disk_bytes_max = 0;
  std::string environment;  // a file; empty: none
  std::vector<std::string> module_paths;
  bool offer_modules = true;
  std::string module_home;                  // of Lmod or Environment Modules; empty: a usual one
  std::vector<std::string> module_aliases;  // "python/3.11=Python/3.11.4"
  std::vector<std::string> modules_kept;    // patterns
  bool trial_job = true;
  OwnSettings own;  // of each backend

  BackendTraits traits() const { return backend_traits(kind, own); }
  bool operator==(const BackendConfig&) const = default;
};

struct GossipConfig {
  Duration protocol_period = std::chrono::seconds(1);
  std::uint32_t helpers = 3;
  double suspicion_periods = 4;
  std::uint32_t fan_out = 3;
  std::uint64_t message_bytes_max = 1'200;
  Duration digest_interval_min = std::chrono::milliseconds(200);

  bool operator==(const GossipConfig&) const = default;
};

struct LinkConfig {
  Duration handshake = std::chrono::seconds(5);
  Duration heartbeat = std::chrono::seconds(2);
  Duration silence_max = std::chrono::seconds(6);
  ProtocolVersion protocol_max = spoken_versions.newest;
  std::string proxy;
  bool proxy_from_environment = false;
  std::vector<std::string> no_proxy;

  bool operator==(const LinkConfig&) const = default;
};

struct PlacementConfig {
  std::string score = "balanced";
  std::string order = "short-first";
  bool fair_shares = true;
  Duration margin = std::chrono::seconds(5);
  Duration paid_gain_min = std::chrono::seconds(30);
  std::uint32_t fan_out = 8;
  Duration answer_by = std::chrono::milliseconds(200);
  Duration call_again = std::chrono::seconds(2);
  Duration bid_hold = std::chrono::seconds(2);
  Duration bid_valid = std::chrono::seconds(10);

  bool operator==(const PlacementConfig&) const = default;
};

struct BillingConfig {
  std::string currency;  // empty: unnamed
  std::string legal_name;
  std::int32_t utc_offset_minutes = 0;
  bool require_budget = false;
  bool require_prices = false;
  std::uint32_t warn_percent = 10;
  bool in_metrics = true;
  std::vector<double> carbon_by_hour;  // as in BillingOptions
  PaymentTerms payment{.days = 30};
  double power_price = 0;  // of a kWh

  bool operator==(const BillingConfig&) const = default;
};

struct LimitsConfig {
  bool follow_disks = false;
  std::uint64_t bundle_bytes_max = 10ull << 30;
  std::uint64_t bundle_files_max = 20'000;
  std::uint64_t folder_bytes_max = 10ull << 30;
  std::uint64_t output_bytes_max = 16ull << 30;
  std::uint64_t chunk_store_bytes_max = 100ull << 30;
  std::uint32_t upload_share_percent = 50;
  bool chunks_present_for_all = false;
  std::uint64_t script_bytes_max = 1ull << 20;
  std::uint64_t submissions_per_request_max = 20'000;
  std::uint64_t array_tasks_max = 100'000;
  std::uint64_t request_memory_bytes = 32ull << 20;
  std::uint32_t user_share_percent = 50;
  std::uint64_t port_connections_max = 2'048;
  std::uint64_t port_connections_per_job_max = 512;
  std::uint64_t queue_length_max = 1'000'000;
  std::uint64_t disk_free_bytes_min = 1ull << 30;
  std::uint32_t run_files_free_percent = 10;
  Duration retention = std::chrono::hours(24 * 7);
  Duration history = std::chrono::hours(24 * 30);
  Duration outputs_kept = std::chrono::hours(24 * 7);
  Duration checkpoint_every = std::chrono::seconds(30);

  bool operator==(const LimitsConfig&) const = default;
};

struct ImagesConfig {
  bool enabled = false;
  std::uint64_t unpacked_bytes_max = 100ull << 30;
  std::uint64_t files_max = 2'000'000;
  std::string auth_file;  // empty: no logins

  bool operator==(const ImagesConfig&) const = default;
};

// A data set that lies at this site; others learn its name alone.
struct DatasetConfig {
  std::string name;
  std::string path;
  std::uint64_t size_bytes = 0;  // 0: not said

  bool operator==(const DatasetConfig&) const = default;
};

enum class LogLevel : std::uint8_t { trace, debug, info, warn, error };
enum class LogFormat : std::uint8_t { text, json };

struct SiteConfig {
  std::string folder;  // where hansad.toml is

  SiteName site;
  std::string title;
  std::string contact;
  std::string region;
  RegionTitles region_titles;
  std::vector<std::string> labels;

  std::string listen;       // control lane; empty: dials out only
  std::string bulk_listen;  // default: the port after it
  std::vector<std::string> advertise;
  std::vector<std::string> bulk_advertise;
  std::string enrol_listen;  // empty: two ports above listen
  std::vector<std::string> enrol_advertise;
  std::string http;             // "127.0.0.1:7780"; empty: no TCP
  std::string tls_certificate;  // files; empty: no TLS
  std::string tls_key;
  std::string apps_domain;              // below which the ports of jobs are served to browsers; empty: none
  bool serve_http_without_tls = false;  // also on an address that is not loopback
  std::vector<std::string> http_hosts;  // empty: any
  std::vector<std::string> trusted_proxies;
  std::string socket;
  std::string show_jobs = "all";
  std::vector<std::string> trusted_hosts;
  std::vector<std::string> copy_holders;
  bool tokens_are_local_users = false;
  bool reruns_pass_limits = false;

  std::string state;
  KeyFiles keys;
  std::string mailer;  // a program; empty: found by its name
  bool withhold_secrets = false;
  bool withhold_credentials = false;
  bool travel_needs_evidence = false;
  bool travel_checks_misses = false;
  std::string travel = "auto";  // or "on_request"
  bool keep_guest_environments = false;
  bool write_back_start_files = false;
  bool write_back_joins_only_tables = false;
  std::string api_token;  // a file
  std::string tokens;     // a file
  std::string audit;      // a folder
  std::string policy;     // a file; when there is none, every guest is taken in
  LogLevel log_level = LogLevel::info;
  LogFormat log_format = LogFormat::text;

  BackendConfig backend;
  ImagesConfig images;
  GossipConfig gossip;
  LinkConfig link;
  PlacementConfig placement;
  BillingConfig billing;
  PlatformConfig platform;
  LimitsConfig limits;
  VolumesConfig volumes;
  BackupConfig backup;
  std::optional<double> centre_margin;  // set at a centre
  std::vector<Pool> pools;
  std::vector<DatasetConfig> datasets;
  std::vector<PeerConfig> peers;

  bool operator==(const SiteConfig&) const = default;
};

// What holds in `folder` (absolute) when nothing is said.
SiteConfig default_config(std::string folder);

// The whole file, checked.
Result<SiteConfig> load_config(const std::string& path);
// Its text, as if it stood at `path` (absolute). Any text gives a configuration or one mistake.
Result<SiteConfig> parse_config(std::string_view text, const std::string& path);

// The file that says `config`: every key with its meaning and what is allowed; keys at their default are commented out,
// so that a later release's better default takes effect.
std::string sample_config(const SiteConfig& config);

// "name=taihu,endpoint=tcp://10.0.0.2:7700,bulk=tcp://10.0.0.2:7701,transport_key=…,identity_key=…"; endpoint and bulk
// may come several times, or not at all for a peer that only dials out.
Result<PeerConfig> parse_peer(std::string_view text);
// The same as a [[peer]] table, to be added to another site's hansad.toml.
std::string peer_table(const PeerConfig& peer);
// This site as its peers should write it down: two operators exchange one line each.
PeerConfig as_peer(const SiteConfig& config, const SiteKeys& keys);

std::string_view to_word(LogLevel level);

}  // namespace hansa

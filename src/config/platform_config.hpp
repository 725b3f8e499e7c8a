// The table [platform] of hansad.toml.
#pragma once

#include <cstdint>
#include <string>

namespace hansa {

struct OidcConfig {
  std::string issuer;  // empty: no provider
  std::string client_id;
  std::string client_secret_file;
  std::string ca_file;
  std::string title;

  bool operator==(const OidcConfig&) const = default;
};

struct PlatformConfig {
  bool enabled = false;
  std::string url;  // empty: from `http`

  bool front_page = false;
  std::string name;
  std::string contact;
  std::string join;

  OidcConfig oidc;

  std::string templates;  // a path; empty: none

  std::uint32_t organisations_max = 10'000;
  std::uint32_t pending_max = 200;
  std::uint32_t registrations_per_hour_max = 60;
  std::uint32_t members_max = 200;
  bool isolating_hosts_only = true;
  bool sandboxing_hosts_only = false;
  bool separate_networks_only = false;

  bool operator==(const PlatformConfig&) const = default;
};

}  // namespace hansa

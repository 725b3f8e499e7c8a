#pragma once

#include <cstdint>
#include <string>
#include <vector>

namespace hansa {

struct OidcConfig {
  std::string issuer;  // empty: no provider
  std::string client_id;
  std::string client_secret_file;
  std::string ca_file;
  std::string title;
  std::string device_client_id;  // empty: `hansa login` uses `client_id`
  std::string device_client_secret_file;
  std::vector<std::string> tenants;
  std::vector<std::string> audiences;

  bool operator==(const OidcConfig&) const = default;
};

struct PlatformConfig {
  bool enabled = false;
  std::string url;  // empty: derived from the setting `http`

  bool front_page = false;
  std::string name;
  std::string contact;
  std::string join;

  OidcConfig oidc;
  bool passwords = false;
  bool applications = false;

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

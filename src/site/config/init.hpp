// `hansa init`: a site in one folder, ready to run.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "hansa/types/result.hpp"
#include "src/site/config/site_config.hpp"

namespace hansa {

// As on the command line; what is empty has its default.
struct InitOptions {
  std::string folder;
  // The site of the hansad service: `folder` has what an operator writes; what the daemon writes lies in
  // system_state_folder, and its socket where every user's hansa looks for it.
  bool is_system = false;
  std::string site;
  std::string title;
  std::string currency;
  std::string legal_name;
  std::string region;
  std::string listen;       // empty: dials out only
  std::string bulk_listen;  // empty: the port after it
  std::vector<std::string> advertise;
  std::vector<std::string> bulk_advertise;
  std::string http;
  std::string backend;
  std::string run_as;
  std::map<std::string, std::string> backend_keys;  // by "table.key"; a list gets the value as its only entry
  std::vector<std::string> module_paths;
  std::string module_home;
  std::vector<std::string> labels;
  std::vector<std::string> pools;  // in short form; none: what this machine has
  bool pretends = false;           // to have those
  std::vector<std::string> peers;  // in short form
  std::int32_t utc_offset_minutes = 0;
  std::string time_zone;  // of the policy's hours; empty: they follow that offset
};

inline constexpr const char* system_config_folder = "/etc/hansa";
inline constexpr const char* system_state_folder = "/var/lib/hansa";

// Writes FOLDER/hansad.toml, the keys and the API token (0600) and an empty state folder.
// Refused when a site is there already; on any failure what was written is taken away again. A file that it wrote can
// be loaded, or else it fails: there is one place that says what is allowed.
Status init_site(const InitOptions& options);

}  // namespace hansa

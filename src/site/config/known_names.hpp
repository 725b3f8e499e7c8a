// The sites and pools that a site's rules may name.
//
// hansad.toml has only some of them: members come by invitation, and a cluster defines its own pools. The daemon writes
// those into its state folder, so that a check beside the daemon comes to the same verdict as the daemon itself.
#pragma once

#include <set>
#include <string>

#include "src/site/config/site_config.hpp"

namespace hansa {

struct KnownNames {
  std::set<std::string> sites;
  std::set<std::string> pools;

  bool operator==(const KnownNames&) const = default;
};

// The names by which rules reach these pools: their own, and those of the pools that they were derived from.
std::set<std::string> names_of(const std::vector<Pool>& pools);

// The names in `config`, and those that the daemon wrote last.
KnownNames known_names_of(const SiteConfig& config);
// Whether the state may have members that the daemon has not written yet, as after an upgrade or a restore.
bool may_lack_members(const std::string& state_folder);
// Writes only if the names differ from those in the file. Errors are ignored: warnings just become less precise.
void save_known_names(const KnownNames& names, const std::string& state_folder);

}  // namespace hansa

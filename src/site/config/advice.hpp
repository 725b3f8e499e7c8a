#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "src/scheduling/policy/rules.hpp"
#include "src/site/config/site_config.hpp"

namespace hansa {

// One sentence for each setting that is allowed and likely to hurt.
std::vector<std::string> unwise_settings(const SiteConfig& config);

// Warns of what would harm jobs on this machine, though the daemon starts. May wait for accelerator vendors' tools.
std::vector<std::string> machine_warnings(const SiteConfig& config);

// Finds the entries of no_proxy that can match no host, such as "10.*".
std::vector<Reason> futile_proxy_exemptions(const std::vector<std::string>& entries);

// Finds entries of lists of sites and hosts that match nothing, and settings that [datasets] reads as data sets.
std::vector<Reason> likely_slips(const SiteConfig& config);

// Where a setting of this name belongs, as in "below [backup]". Empty if hansad.toml has no such setting.
Reason place_of_setting(std::string_view key);
// For a key of the policy: adds to `why` where it belongs, if hansad.toml has a setting or table of this name.
Reason with_place_in_config(Reason why, std::string_view key);
// The same for a key of hansad.toml that the policy knows.
Reason with_place_in_policy(Reason why, std::string_view key);

// Names the pools without a price at a site that sells others. Empty also if the files don't define the pools.
Reason warning_of_unpriced_pools(const SiteConfig& config, PolicyRules rules);

// Whether a boolean setting is true. `name` includes the table, as in "backend.sandbox_guests".
bool is_turned_on(std::string_view name, const SiteConfig& config);

// Whether the configurations differ in something that a reload applies.
bool awaits_reload(const SiteConfig& in_force, const SiteConfig& now);
// The changed keys that only a restart applies.
std::vector<std::string> keys_awaiting_restart(const SiteConfig& started_with, const SiteConfig& now);

}  // namespace hansa

// What an operator should know about a valid configuration.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "src/site/config/site_config.hpp"

namespace hansa {

// One sentence for each setting that is allowed and likely to hurt.
std::vector<std::string> unwise_settings(const SiteConfig& config);

// What on this machine would harm jobs, though the daemon starts. It may wait for the tools of accelerators' vendors.
std::vector<std::string> machine_warnings(const SiteConfig& config);

// Names that match nothing, and settings that were appended to [datasets] and so became data sets.
std::vector<Reason> likely_slips(const SiteConfig& config);

// Where a setting of this name belongs, as in "below [backup]". Empty if hansad.toml has no such setting.
Reason place_of_setting(std::string_view key);

// Of a setting that is true or false, by its whole name: "backend.sandbox_guests".
bool is_turned_on(std::string_view name, const SiteConfig& config);

// Whether something differs that a reload takes up.
bool awaits_reload(const SiteConfig& in_force, const SiteConfig& now);
// The keys that differ and that a reload does not take up.
std::vector<std::string> keys_awaiting_restart(const SiteConfig& started_with, const SiteConfig& now);

}  // namespace hansa

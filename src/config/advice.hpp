// What an operator should know about a valid configuration.
#pragma once

#include <string>
#include <vector>

#include "src/config/site_config.hpp"

namespace hansa {

// One sentence for each setting that is allowed and likely to hurt.
std::vector<std::string> unwise_settings(const SiteConfig& config);

// What on this machine would harm jobs, though the daemon starts. It may wait for the tools of accelerators' vendors.
std::vector<std::string> machine_warnings(const SiteConfig& config);

// The keys that differ and that a reload does not take up.
std::vector<std::string> keys_awaiting_restart(const SiteConfig& started_with, const SiteConfig& now);

}  // namespace hansa

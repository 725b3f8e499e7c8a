// hansad --check: what would stop the start on this machine, for this user.
#pragma once

#include <string>
#include <vector>

#include "src/config/site_config.hpp"

namespace hansa {

// One sentence each. Changes nothing, and works beside a running daemon: it takes no port and opens no journal.
std::vector<std::string> obstacles_to_start(const SiteConfig& config);

// What on this machine would harm jobs, though the daemon starts.
std::vector<Reason> machine_warnings(const SiteConfig& config);

}  // namespace hansa

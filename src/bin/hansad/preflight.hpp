// hansad --check: what would stop the start on this machine, for this user.
#pragma once

#include <string>
#include <vector>

#include "src/config/site_config.hpp"

namespace hansa {

// One sentence each. Changes nothing, and works beside a running daemon: it takes no port and opens no journal.
std::vector<std::string> obstacles_to_start(const SiteConfig& config);

// Asks the batch system.
std::vector<Reason> warnings_of_batch_system(const SiteConfig& config);
// Of one trial job in a folder of its own, as in JobTried.
Reason verdict_of_trial(const SiteConfig& config);

}  // namespace hansa

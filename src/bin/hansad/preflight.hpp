// hansad --check: what the batch system and a trial job say, beyond the verdict on the files.
#pragma once

#include <string>
#include <vector>

#include "src/site/config/site_config.hpp"

namespace hansa {

// Both ask the batch system.
std::vector<std::string> obstacles_in_batch_system(const SiteConfig& config);
std::vector<Reason> warnings_of_batch_system(const SiteConfig& config);
// Of one trial job in a folder of its own, as in JobTried.
Reason verdict_of_trial(const SiteConfig& config);

}  // namespace hansa

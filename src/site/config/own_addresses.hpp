// Whether this machine has the addresses at which a site is to listen.
#pragma once

#include <vector>

#include "src/site/config/site_config.hpp"

namespace hansa {

// One error for each address that the machine lacks. It takes none of the site's ports, but may look a name up.
std::vector<Error> addresses_not_own(const SiteConfig& config);

}  // namespace hansa

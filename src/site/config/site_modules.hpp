// Which modules a site has, and which of them its guests can really load.
#pragma once

#include <string>
#include <vector>

#include "src/backends/shared/settings.hpp"
#include "src/site/config/site_config.hpp"

namespace hansa {

struct SiteModules {
  std::vector<std::string> labels;    // to announce: "module:gcc=12.2"
  std::vector<std::string> own;       // the same for all that its own users have
  std::vector<std::string> withheld;  // for the log: a module, and what a guest lacks for it
};

// Completes the settings with the folders that guests get to see. Where the labels would be too many, they have no
// versions; an error if even those are.
Result<SiteModules> survey_modules(const SiteConfig& config, BackendSettings& settings);

}  // namespace hansa

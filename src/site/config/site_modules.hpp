// Which environment modules a site has, and which of them its guests can really load.
#pragma once

#include <string>
#include <vector>

#include "src/backends/shared/settings.hpp"
#include "src/site/config/site_config.hpp"

namespace hansa {

struct SiteModules {
  std::vector<std::string> labels;    // to announce: "module:gcc=12.2"
  std::vector<std::string> own;       // labels of all modules that the site's own users have
  std::vector<std::string> withheld;  // for the log: a module, and what a guest lacks for it
};

// Adds the module folders that guests may see to `settings`. If there are too many labels, it drops their versions, and
// fails if there are still too many.
Result<SiteModules> survey_modules(const SiteConfig& config, BackendSettings& settings);

}  // namespace hansa

#pragma once

#include "src/backends/shared/settings.hpp"
#include "src/site/config/site_config.hpp"

namespace hansa {

// `open_files` is the soft limit of open files that jobs get.
BackendSettings backend_settings(const SiteConfig& config, std::uint64_t open_files, BackendHandler* handler);

}  // namespace hansa

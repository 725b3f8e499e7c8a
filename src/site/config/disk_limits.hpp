// limits.follow_disks: the limits that a site's file leaves out grow with its disks.
#pragma once

#include <functional>
#include <string_view>

#include "src/site/config/site_config.hpp"

namespace hansa {

struct DiskSizes {
  std::uint64_t of_state = 0;
  std::uint64_t of_cache = 0;
};

// In whole GiB, since some file systems report a slightly different size each time.
DiskSizes disks_of(const SiteConfig& config);

// `is_given` is asked about keys such as "volumes.bytes_max".
void fit_limits_to(const DiskSizes& disks, SiteConfig& config, const std::function<bool(std::string_view)>& is_given);

}  // namespace hansa

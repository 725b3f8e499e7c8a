// Implements limits.follow_disks: storage limits that hansad.toml does not set grow with the size of the disks.
#pragma once

#include <functional>
#include <string_view>

#include "src/site/config/site_config.hpp"

namespace hansa {

struct DiskSizes {
  std::uint64_t of_state = 0;
  std::uint64_t of_cache = 0;
};

// Rounds down to whole GiB, because some file systems report a slightly different size each time.
DiskSizes disks_of(const SiteConfig& config);

// `is_given` tells whether hansad.toml sets a key such as "volumes.bytes_max". Those limits stay as they are.
void fit_limits_to(const DiskSizes& disks, SiteConfig& config, const std::function<bool(std::string_view)>& is_given);

}  // namespace hansa

#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "hansa/types/time.hpp"

namespace hansa {

struct VolumesConfig {
  std::uint64_t bytes_max = 1ull << 40;
  std::uint64_t files_max = 5'000'000;
  std::uint64_t quota_bytes = 1ull << 40;
  std::uint64_t cache_bytes_max = 500ull << 30;
  std::vector<std::string> public_names;
  Duration workspace_save = std::chrono::minutes(10);

  bool operator==(const VolumesConfig&) const = default;
};

}  // namespace hansa

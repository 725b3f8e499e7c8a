#pragma once

#include <cstdint>
#include <string>

#include "hansa/types/time.hpp"

namespace hansa {

struct BackupConfig {
  std::string folder;  // empty: no automatic backups
  Duration interval = std::chrono::hours(1);
  std::uint32_t keep_days = 30;
  bool datasets = false;
  bool templates = true;
  bool inputs = false;

  bool operator==(const BackupConfig&) const = default;
};

}  // namespace hansa

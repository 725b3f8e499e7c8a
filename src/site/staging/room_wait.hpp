// RoomWait: lets a run's results wait while the disk is below its reserve, because that often ends soon.
#pragma once

#include "src/site/staging/clock.hpp"
#include "src/site/staging/options.hpp"
#include "src/site/staging/volumes/disk_space.hpp"

namespace hansa::staging {

class RoomWait {
 public:
  // Whether to keep waiting for disk space. At most ten minutes, because the results themselves may fill the disk.
  bool goes_on(const StagingOptions& options) const {
    return boot_now() < until_ && free_disk_bytes(options.state_folder) < options.disk_free_min;
  }

 private:
  Instant until_ = boot_now() + std::chrono::minutes(10);
};

}  // namespace hansa::staging

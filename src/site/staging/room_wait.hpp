// What a run has left may find no room because the disk is below its reserve, which often passes soon.
#pragma once

#include "src/site/staging/clock.hpp"
#include "src/site/staging/options.hpp"
#include "src/site/staging/volumes/disk_space.hpp"

namespace hansa::staging {

class RoomWait {
 public:
  // Whether files that don't fit are tried again. Not for ever, since they may themselves keep the disk short.
  bool goes_on(const StagingOptions& options) const {
    return boot_now() < until_ && free_disk_bytes(options.state_folder) < options.disk_free_min;
  }

 private:
  Instant until_ = boot_now() + std::chrono::minutes(10);
};

}  // namespace hansa::staging

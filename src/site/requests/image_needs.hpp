// ImageNeeds: finds out which CUDA version a job's images need, from their volumes at the origin. Any thread.
#pragma once

#include <map>
#include <mutex>

#include "hansa/types/job.hpp"
#include "src/site/staging/volumes/user_volumes.hpp"

namespace hansa {

class ImageNeeds {
 public:
  // Adds the needs to a request for accelerators. An unreadable image adds none, since the host checks again.
  void add_to(JobRequest& request, const staging::UserVolumes& store);

 private:
  CudaNeed need_of(const ContentHash& image, const staging::UserVolumes& store);

  std::mutex mutex_;
  std::map<ContentHash, CudaNeed> known_;
};

}  // namespace hansa

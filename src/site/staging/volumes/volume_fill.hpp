// Brings one volume into the cache: from its origin, or at home from the store.
#pragma once

#include <functional>

#include "src/site/staging/volumes/volume_cache.hpp"
#include "src/site/staging/volumes/volume_download.hpp"
#include "src/site/staging/volumes/volume_store.hpp"

namespace hansa::staging {

struct VolumeFill {
  const VolumeOptions& options;
  VolumeStore& store;
  VolumeCache& cache;
  VolumeDownload& download;
  const SiteName& origin;
  const Volume& volume;
  std::function<void(std::uint64_t bytes)> on_progress;
  std::string organisation{};
  bool is_in_store = false;  // though it counts for another origin: a guest made it here
  std::string user{};        // of the run that waits for it; empty: the origin offered it
};

// Blocks. Kind `refused` or `corrupt`: the volume itself is bad.
Status fill_cache(const VolumeFill& fill);

}  // namespace hansa::staging

// Brings one volume into the cache: from its origin, or at home from the store.
#pragma once

#include <functional>

#include "hansa/types/centres.hpp"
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
  bool is_in_store = false;  // read it from this site's store: a guest of that origin made it here
  std::string user{};        // the user whose run waits for it; empty if the origin offered it
  std::string owner{};       // as in JobRoute

  SiteName owner_name() const { return name_of_owner(origin, owner); }
};

// Blocks until done. An error of the kind `refused` or `corrupt` means that the volume itself is bad.
Status fill_cache(const VolumeFill& fill);

}  // namespace hansa::staging

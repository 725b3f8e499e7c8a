#pragma once

#include <cstdint>
#include <vector>

#include "hansa/types/bundle.hpp"
#include "hansa/types/time.hpp"
#include "src/site/staging/transfer/downloads.hpp"

namespace hansa::staging {

ChunkSizes chunk_sizes_of(const Manifest& manifest);
// The bytes of the manifest's files that are already here, given the `missing` chunks.
std::uint64_t bytes_without(const Manifest& manifest, const std::vector<ContentHash>& missing);

struct TransferProgress {
  std::uint64_t bytes_here = 0;
  Instant told{};

  // Adds the bytes, and returns whether a progress report is due.
  bool add(std::size_t bytes, Duration tell_every);
};

}  // namespace hansa::staging

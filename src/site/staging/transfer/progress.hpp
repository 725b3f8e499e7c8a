// How large the chunks of a manifest are, and how much of it has come.
#pragma once

#include <cstdint>
#include <vector>

#include "hansa/types/bundle.hpp"
#include "hansa/types/time.hpp"
#include "src/site/staging/transfer/downloads.hpp"

namespace hansa::staging {

ChunkSizes chunk_sizes_of(const Manifest& manifest);
// The bytes of its files that lie in other chunks than these.
std::uint64_t bytes_without(const Manifest& manifest, const std::vector<ContentHash>& missing);

struct TransferProgress {
  std::uint64_t bytes_here = 0;
  Instant told{};

  // Whether it is time to tell the new sum.
  bool add(std::size_t bytes, Duration tell_every);
};

}  // namespace hansa::staging

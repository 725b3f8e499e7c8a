#include "src/site/staging/transfer/progress.hpp"

#include <algorithm>
#include <set>

#include "src/files/chunk.hpp"
#include "src/site/staging/clock.hpp"

#include "src/files/manifest_check.hpp"

namespace hansa::staging {

ChunkSizes chunk_sizes_of(const Manifest& manifest) {
  ChunkSizes sizes;
  for (const auto& entry : manifest.entries) {
    const auto stored = manifest.stored_chunks(entry);
    const auto before = manifest.is_shared(entry) ? entry.shared_offset : 0;
    for (std::size_t i = 0; i < stored.size(); ++i)
      sizes[stored[i]] = std::min<std::uint64_t>(chunk_bytes_max, before + chunk_size(entry.size_bytes, i));
  }
  return sizes;
}

std::uint64_t bytes_without(const Manifest& manifest, const std::vector<ContentHash>& missing) {
  const std::set<ContentHash> absent(missing.begin(), missing.end());
  std::uint64_t bytes = 0;
  for (const auto& entry : manifest.entries) {
    for (std::size_t i = 0; i < entry.chunks.size(); ++i) {
      if (!absent.contains(manifest.stored_chunks(entry)[i])) bytes += chunk_size(entry.size_bytes, i);
    }
  }
  return bytes;
}

bool TransferProgress::add(std::size_t bytes, Duration tell_every) {
  bytes_here += bytes;
  const auto now = boot_now();
  if (now - told < tell_every) return false;
  told = now;
  return true;
}

}  // namespace hansa::staging

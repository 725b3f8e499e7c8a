#include "src/site/staging/store/chunk_index.hpp"

#include <algorithm>

#include "src/files/chunk.hpp"
#include "src/files/shared_chunks.hpp"
#include "src/site/staging/store/manifest_book.hpp"

namespace hansa::staging {

Result<std::string> frame_at(const ChunkPlace& place, ChunkStore& chunks) {
  if (!place.is_part()) return chunks.read_frame(place.hash);
  auto shared = chunks.read(place.stored);
  if (!shared.ok()) return shared;
  const auto bytes = cut_out(*shared, place.offset, place.size, place.hash);
  if (!bytes.ok()) return bytes.error();
  return seal_chunk(*bytes);
}

ChunkIndex::ChunkIndex(const Manifest& manifest, const std::vector<ContentHash>& others) {
  for (const auto& hash : others) places_.push_back({hash, hash});
  for (const auto& hash : chunks_of(manifest)) places_.push_back({hash, hash});
  for (const auto& entry : manifest.entries) {
    if (!manifest.is_shared(entry)) continue;
    places_.push_back({entry.chunks.front(), manifest.stored_chunks(entry).front(), entry.shared_offset,
                       static_cast<std::uint32_t>(entry.size_bytes)});
  }
  std::sort(places_.begin(), places_.end(), [](const auto& a, const auto& b) { return a.hash < b.hash; });
}

std::optional<ChunkPlace> ChunkIndex::find(const ContentHash& hash) const {
  const auto found =
      std::partition_point(places_.begin(), places_.end(), [&](const auto& place) { return place.hash < hash; });
  return found != places_.end() && found->hash == hash ? std::optional(*found) : std::nullopt;
}

}  // namespace hansa::staging

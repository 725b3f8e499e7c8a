// Where each file's bytes lie among the chunks of its part of a volume's list.
#pragma once

#include <span>
#include <vector>

#include "src/files/volumes/volume_list.hpp"

namespace hansa::staging {

struct FileContent {
  std::span<const SizedChunk> chunks;  // none for an entry without bytes
  std::uint64_t offset = 0;            // where the file begins in the first chunk
};

// Returns one FileContent for each entry, pointing into `part`. The part must have passed decode_part().
inline std::vector<FileContent> contents_of(const VolumePart& part) {
  std::vector<FileContent> contents;
  auto chunk = part.chunks.begin();
  std::uint64_t offset = 0;
  for (const auto& entry : part.entries) {
    auto& content = contents.emplace_back(FileContent{{}, offset});
    if (entry.bytes == 0) continue;
    const auto first = chunk;
    for (offset += entry.bytes; offset > 0 && offset >= chunk->bytes; ++chunk) offset -= chunk->bytes;
    content.chunks = {first, offset > 0 ? chunk + 1 : chunk};
  }
  return contents;
}

}  // namespace hansa::staging

// Preserves the hard links and holes of a submission folder's files. A manifest lists each name with its full content,
// so a site that supports neither links nor holes makes plain copies.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "hansa/types/bundle.hpp"

namespace hansa::staging {

void find_links_and_holes(int folder, std::vector<ManifestEntry>& entries);

// Replaces the copies in each link group by hard links to one file. Without support for hard links, the copies stay.
void join_links(int folder, const std::vector<ManifestEntry>& entries);

// Whether the whole chunk at `offset` lies in a hole and need not be read. False if the file system can't tell.
bool is_chunk_a_hole(int file, std::uint64_t offset);

struct ZeroChunk {
  std::string_view bytes;
  ContentHash hash;
};
const ZeroChunk& zero_chunk();

// Appends `bytes` to the file, and leaves a hole for each page of zeros. Returns false with errno set on failure.
bool write_with_holes(int file, std::string_view bytes);

}  // namespace hansa::staging

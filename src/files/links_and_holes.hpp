// Hard links and holes of a submission folder's files. Each name is listed with all its bytes, so a site that knows
// neither makes plain copies.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "hansa/types/bundle.hpp"

namespace hansa::staging {

// Sets link_group and has_holes.
void find_links_and_holes(int folder, std::vector<ManifestEntry>& entries);

// Makes one file of the copies in each link group. Where the file system has no hard links, the copies stay.
void join_links(int folder, const std::vector<ManifestEntry>& entries);

// Whether the whole chunk at `offset` lies in a hole, so that it need not be read. False where the file system can't
// tell.
bool is_chunk_a_hole(int file, std::uint64_t offset);

struct ZeroChunk {
  std::string_view bytes;
  ContentHash hash;
};
const ZeroChunk& zero_chunk();

// At the end of the file; pages of zeros become holes. False with errno set.
bool write_with_holes(int file, std::string_view bytes);

}  // namespace hansa::staging

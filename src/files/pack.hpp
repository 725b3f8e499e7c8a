// Packing: files that were found become a manifest and chunks. Used by the command and by the daemon.
//
// Each file is cut into chunks of 4 MiB; a sink gets every chunk's bytes as they are read, and one chunk is in memory
// at a time. A file that changes while it is read is noticed (by size and time of change, before and after) and
// refused: half an old file and half a new one is nobody's input. pack_found() follows no links, so that nothing is
// read that lies outside the folder.
#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "hansa/types/bundle.hpp"
#include "hansa/types/result.hpp"
#include "src/files/files.hpp"
#include "src/files/manifest_check.hpp"
#include "src/files/tree_walk.hpp"

namespace hansa::staging {

class ChunkSink {
 public:
  virtual ~ChunkSink() = default;
  // Uncompressed bytes; the same chunk may come more than once. An error ends the packing.
  virtual Status put(const ContentHash& hash, std::string_view bytes) = 0;
  // Asked before a volume is read, with the size of its files.
  virtual Status expect(std::uint64_t /*bytes*/) { return success(); }
};

class NullSink final : public ChunkSink {
 public:
  Status put(const ContentHash&, std::string_view) override { return success(); }
};

using PathFilter = std::function<bool(const std::string& path)>;

// For callers that leave out what can't travel instead of giving up (the collection of outputs).
struct PackedTree {
  Manifest manifest;
  std::vector<Refused> refused;
};
// An Error only when the sink fails. What goes beyond limits.bytes_max is refused file by file. `may_share`: see
// shared_chunks.hpp. A file that `may_grow` is taken up to the size that it had at first.
Result<PackedTree> pack_found(int folder, WalkedTree tree, const BundleLimits& limits, ChunkSink& sink,
                              bool may_share = false, const PathFilter& may_grow = {});

// Leaves out links that lead outside, until no other link changes its meaning by that.
void leave_out_escaping_links(PackedTree& tree);

// Reads one open regular file into entry.size_bytes, .chunks and .modified_ns. Kind `refused`: it changed or can't be
// read. One that `may_change` is taken as it is found, up to the size that it had at first.
Status pack_file(int file, ManifestEntry& entry, ChunkSink& sink, bool may_change = false);

}  // namespace hansa::staging

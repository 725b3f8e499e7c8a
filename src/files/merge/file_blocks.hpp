// The bytes of a file, on disk or in chunks, one block at a time: what a merge compares and writes.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>

#include "src/files/unpack.hpp"

namespace hansa::staging {

// Returns the bytes of chunk `index`, or no bytes after the last chunk. They are valid until the next call.
using Blocks = std::function<Result<std::string_view>(std::size_t index)>;

Blocks blocks_of(int file);

// Reads the content of manifest entries from their chunks. An entry must outlive the Blocks that were made for it.
class EntryReader {
 public:
  explicit EntryReader(ChunkSource& source) : source_(source) {}

  void add(const Manifest& manifest);
  Blocks blocks(const ManifestEntry& entry);
  Result<std::string> whole(const ManifestEntry& entry);
  // Returns `entry` with `lines` appended, starting on a new line. The new chunks exist only in this reader's memory.
  Result<ManifestEntry> with_lines(ManifestEntry entry, std::string_view lines);

 private:
  struct SharedPlace {
    ContentHash chunk;
    std::uint32_t offset = 0;
  };
  Result<std::string_view> read(const ContentHash& hash, std::uint64_t size);

  ChunkSource& source_;
  std::map<ContentHash, SharedPlace> shared_;
  std::map<ContentHash, std::string> added_;
  ContentHash last_hash_;
  std::string last_chunk_;
};

Error errno_error();

// Whether the blocks are text that consists of `sent` and any number of further whole lines.
bool only_adds_lines(const ManifestEntry& sent, const Blocks& blocks);
// Compares the blocks from byte `from` on with the file from `offset` on, and returns how many bytes agree.
std::uint64_t matching_bytes(int file, std::uint64_t offset, const Blocks& blocks, std::uint64_t from);

// `file` must be empty.
Status write_blocks(int file, const Blocks& blocks, bool with_holes);
// Appends the blocks from byte `from` on. Each write ends at a line's end, so that other writers don't split a line.
Status append_blocks(int file, const Blocks& blocks, std::uint64_t from);

}  // namespace hansa::staging

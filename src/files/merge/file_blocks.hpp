// The bytes of a file, on disk or in chunks, one block at a time: what a merge compares and writes.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>

#include "src/files/unpack.hpp"

namespace hansa::staging {

// Gives the bytes of chunk `index`, and none behind the last. They are valid until the next call.
using Blocks = std::function<Result<std::string_view>(std::size_t index)>;

Blocks blocks_of(int file);

// Reads the entries of manifests, which outlive it.
class EntryReader {
 public:
  explicit EntryReader(ChunkSource& source) : source_(source) {}

  void add(const Manifest& manifest);
  Blocks blocks(const ManifestEntry& entry);
  Result<std::string> whole(const ManifestEntry& entry);
  // The entry with further lines, which only this reader knows. They begin on a line of their own.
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
// How many bytes of the blocks, from `from` on, the file has at `offset`.
std::uint64_t matching_bytes(int file, std::uint64_t offset, const Blocks& blocks, std::uint64_t from);

// Into an empty file.
Status write_blocks(int file, const Blocks& blocks, bool with_holes);
// Each write ends with a line, so that the lines of another writer land between whole ones.
Status append_blocks(int file, const Blocks& blocks, std::uint64_t from);

}  // namespace hansa::staging

// The list of a volume's files: an index that names parts, and parts that name files and chunks.
//
// The index and each part are chunks themselves, and the index's hash names the volume. A reader holds one part at a
// time. The bytes are described in docs/contributors/protocol/09-volumes.md.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "hansa/types/bundle.hpp"
#include "hansa/types/result.hpp"

namespace hansa::staging {

inline constexpr std::uint64_t volume_file_bytes_max = 256ull << 30;  // its chunks fit into one part
inline constexpr std::size_t volume_path_bytes_max = 2'048;
inline constexpr std::size_t volume_depth_max = 100;
inline constexpr std::size_t part_entries_max = 8'192;

struct VolumeEntry {
  std::string path;
  EntryKind kind = EntryKind::file;
  bool is_executable = false;
  std::uint64_t bytes = 0;
  std::int64_t modified_ns = 0;
  std::string target{};
};

struct SizedChunk {
  ContentHash hash;
  std::uint32_t bytes = 0;
};

// The concatenated chunks equal the concatenated contents of the files, so a chunk may hold several files.
struct VolumePart {
  std::vector<VolumeEntry> entries;
  std::vector<SizedChunk> chunks;
};

struct VolumeIndex {
  std::uint64_t bytes = 0;
  std::uint64_t files = 0;  // with folders and links
  std::vector<ContentHash> parts;
};

struct VolumeLimits {
  std::uint64_t bytes_max = 1ull << 40;
  std::uint64_t files_max = 5'000'000;

  Status check(std::uint64_t bytes, std::uint64_t files) const;
};

// Accepts a relative path without empty, "." or ".." parts, in any encoding. An error has the kind `usage`.
Status check_volume_path(std::string_view path);

std::string encode_part(const VolumePart& part);
std::string encode_index(const VolumeIndex& index);
// Both decoders accept untrusted bytes, and return a validated value or invalid_volume().
Result<VolumePart> decode_part(std::string_view bytes);
Result<VolumeIndex> decode_index(std::string_view bytes);
Error invalid_volume();

using ReadChunk = std::function<Result<std::string>(const ContentHash&)>;

Result<VolumeIndex> read_index(const ContentHash& volume, const ReadChunk& read);
// Stops at the first error. Parts that hold more than the index says are not visited.
Status for_each_part(const VolumeIndex& index, const ReadChunk& read,
                     const std::function<Status(const VolumePart&)>& visit);

// The first 8 bytes of the hash as a number, the form that Volume::samples holds.
std::uint64_t sample_of(const ContentHash& hash);

}  // namespace hansa::staging

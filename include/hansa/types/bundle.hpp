// Bundles: the files that travel with a job, as a manifest of paths and content-hashed chunks.
//
// Only regular files, folders and links that stay inside are named. A path is relative, '/'-separated, without empty,
// "." or ".." parts; the chunks of a file are 4 MiB of its bytes each, the last one shorter.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include <map>
#include "hansa/types/crypto.hpp"
#include "hansa/types/fields.hpp"

namespace hansa {

inline constexpr std::uint64_t chunk_bytes_max = 4ull << 20;

enum class EntryKind : std::uint8_t { file, folder, link };

struct ManifestEntry {
  std::string path;
  EntryKind kind = EntryKind::file;
  std::uint32_t mode = 0644;        // permission bits only; setuid, setgid and sticky never travel
  std::uint64_t size_bytes = 0;     // files
  std::string target;               // links: relative, stays inside the folder
  std::vector<ContentHash> chunks;  // files, in order
  // When it was last modified, in nanoseconds since 1970. Release 0.1.0 sends none.
  std::optional<std::int64_t> modified_ns;
  // A small file may be stored and sent as a part of a shared chunk: its number in the manifest, from 1, and where the
  // file begins in it. Release 0.1.0 skips these and asks for the file's own chunk, which is then cut out for it.
  std::uint32_t shared_chunk = 0;
  std::uint32_t shared_offset = 0;
  // Of a submission folder's files. Entries with the same number are hard links to one file; 0: it has one name.
  std::uint32_t link_group = 0;
  bool has_holes = false;

  HANSA_FIELDS(path, kind, mode, size_bytes, target, chunks, modified_ns, appended_group, shared_chunk, shared_offset,
               appended_group, link_group, has_holes)
  bool operator==(const ManifestEntry&) const = default;
};

// What a run did to its copy of a submission folder, beside the files that it made or changed.
struct FolderChanges {
  bool is_listed = false;  // not by hosts of release 0.2.0 and earlier
  std::vector<std::string> deleted;
  std::vector<std::string> left_out;  // results that the manifest lacks; an empty path stands for any
  // Of results that the run changed, renamed or linked, and did not make anew: the path at which each was sent.
  std::map<std::string, std::string> sent_as;

  HANSA_FIELDS(is_listed, deleted, left_out, sent_as)
  bool operator==(const FolderChanges&) const = default;
};

struct Manifest {
  std::vector<ManifestEntry> entries;
  std::vector<ContentHash> shared_chunks = {};
  FolderChanges changes = {};

  bool is_shared(const ManifestEntry& entry) const {
    return entry.chunks.size() == 1 && entry.shared_chunk >= 1 && entry.shared_chunk <= shared_chunks.size();
  }
  // The chunks that hold the entry's bytes in a store.
  std::span<const ContentHash> stored_chunks(const ManifestEntry& entry) const {
    return is_shared(entry) ? std::span(&shared_chunks[entry.shared_chunk - 1], 1) : std::span(entry.chunks);
  }
  bool empty() const { return entries.empty(); }
  std::uint64_t size_bytes() const {
    std::uint64_t sum = 0;
    for (const auto& entry : entries) sum += entry.size_bytes;
    return sum;
  }
  // For JobRequest::bundle_bytes, where 0 means that nothing travels: empty files, folders and links count as 1 byte.
  std::uint64_t bytes_to_fetch() const { return empty() ? 0 : std::max<std::uint64_t>(size_bytes(), 1); }

  HANSA_FIELDS(entries, shared_chunks, appended_group, changes)
  bool operator==(const Manifest&) const = default;
};

}  // namespace hansa

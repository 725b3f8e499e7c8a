// KnownFiles: the chunk hashes of a folder's files when it was last packed, so that only changed files are read again.
//
// They lie in the user's cache folder, beside those of volumes (known_chunks.hpp). A sink does not get the chunks of a
// known file. So whoever stores the manifest must check that it has them all, and that they are this user's.
#pragma once

#include <sys/stat.h>

#include <optional>
#include <span>
#include <string>
#include <vector>

#include "src/files/volumes/known_chunks.hpp"

namespace hansa::staging {

struct KnownFilesPlace {
  std::string cache_folder{};  // empty: nothing is remembered
  bool reads_all = false;      // ignore what is known, and remember the files anew
};

class KnownFiles {
 public:
  KnownFiles(const KnownFilesPlace& place, const std::string& folder);

  // Returns nullopt for a file that is so young that it could change again and keep its timestamps.
  static std::optional<ContentHash> key_of_file(const std::string& path, const struct stat& facts);
  static ContentHash key_of_shared_chunk(std::span<ManifestEntry* const> members);

  // The chunks that were noted under this key when the folder was last packed, or none.
  std::vector<ContentHash> find(const ContentHash& key) const;
  void note(const ContentHash& key, const std::vector<ContentHash>& chunks) { now_[key] = chunks; }
  // Keeps what was noted, and forgets the rest.
  void save() const;

 private:
  std::string file_;
  KnownChunks earlier_;
  KnownChunks now_;
};

}  // namespace hansa::staging

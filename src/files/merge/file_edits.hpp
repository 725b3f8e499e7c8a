// FileEdits: changes files in place, so that they keep their owner and their hard links.
//
// Unlike a rename, such a change can stop halfway, and lines must not be appended twice. So each is noted before it
// begins, under a key for its file. After a crash, the note and the file's bytes tell how far it came.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "src/files/merge/file_blocks.hpp"
#include "src/files/merge/write_back.hpp"

namespace hansa::staging {

class FileEdits {
 public:
  FileEdits(const WriteBack& plan, EntryReader& reader);

  // Appends the entry's bytes from offset `from` on, unless an earlier attempt did. `file` is open with O_APPEND.
  Status append(int file, const std::string& key, const ManifestEntry& entry, std::uint64_t from);
  // How many of the bytes after `from` an earlier attempt has appended; nullopt if there is no attempt to continue.
  std::optional<std::uint64_t> appended(int file, const std::string& key, const ManifestEntry& entry,
                                        std::uint64_t from);

  // The size that the file had before the lines were appended.
  std::uint64_t start_of_append(const std::string& key) { return offsets_["append " + key]; }

  Status rewrite(int file, const std::string& key, const ManifestEntry& entry);
  // Records that the merge overwrites this file. A rename needs this too if another job could leave equal bytes.
  Status note_rewrite(const std::string& key) { return note("rewrite " + key, 0); }
  // Whether the file holds nothing but what an earlier attempt wrote of the entry.
  bool is_partly_rewritten(int file, const std::string& key, const ManifestEntry& entry);

  // Records that a read-only folder is made writable, so that an attempt after a crash makes it read-only again.
  Status note_unlock(const std::string& folder) { return note("unlock " + folder, 0); }
  bool was_unlocked(const std::string& folder) const { return offsets_.contains("unlock " + folder); }

 private:
  Status note(const std::string& edit, std::uint64_t offset);

  const WriteBack& plan_;
  EntryReader& reader_;
  std::map<std::string, std::uint64_t> offsets_;  // where each edit began
};

}  // namespace hansa::staging

// What the chunk store and the manifests ask of a disk.
//
// A file is written whole or not at all, and survives a power loss only once it is synced, and its folder after it.
// When a sync fails, the kernel says so once, and from then on takes the lost pages for clean: the next sync succeeds,
// and the file is gone all the same. So what a sync fails for is removed at once, and has to be written anew.
//
// Threading: every method may be called from any thread.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "hansa/types/result.hpp"

namespace hansa::staging {

class Disk {
 public:
  struct File {
    std::string name;
    std::uint64_t bytes = 0;
    bool is_synced = false;  // as mark_synced() left it
  };

  virtual ~Disk() = default;

  // With its parents, when it is not there. Its name is synced.
  virtual Status make_folder(const std::string& path) = 0;
  // The regular files in it, by name.
  virtual std::vector<File> files_in(const std::string& folder) = 0;
  // `not_found`, `corrupt` when it can't be read or is longer than `bytes_max`, `internal` when it may be readable
  // later.
  virtual Result<std::string> read(const std::string& path, std::size_t bytes_max) = 0;
  // Replaces the file at once, for whoever reads it; not synced. Makes the file's own folder when it is not there.
  // `overloaded` when the disk is full.
  virtual Status write(const std::string& path, std::string_view bytes) = 0;
  virtual void remove(const std::string& path) = 0;
  // On the disk of this folder; nothing when it does not say.
  virtual std::optional<std::uint64_t> free_bytes(const std::string&) { return std::nullopt; }
  // Begins to write the file's bytes to the disk. Before the syncs of many files it makes them two to three times as
  // quick: the first one then commits for all.
  virtual void start_sync(const std::string&) {}
  // Of a file its bytes, of a folder the names in it. `corrupt`: the disk lost the file, or in the folder what came
  // since its last sync, and that is removed: only for folders that hold nothing but such files. `not_found`: there is
  // no such file. Any other error: not tried, and may be tried again.
  virtual Status sync(const std::string& path) = 0;
  // Notes with the file, for a later daemon, that it and its name are on disk.
  virtual void mark_synced(const std::string&) {}
};

// Whether an error of sync() says that the file is gone.
inline bool is_lost(const Error& error) {
  return error.kind == ErrorKind::corrupt || error.kind == ErrorKind::not_found;
}

// The file system of this machine. Nobody may write to a file that is marked as synced.
Disk& local_disk();

}  // namespace hansa::staging

// What the chunk store and the manifests ask of a disk.
//
// A file is written whole or not at all. It survives a power loss only after it is synced, and then its folder. When a
// sync fails, the kernel reports that once and marks the lost pages clean: the next sync succeeds, but the data is
// gone. So a file whose sync failed is removed at once, and must be written again.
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

  // Creates the folder and its parents if they are missing, and syncs the folder's name.
  virtual Status make_folder(const std::string& path) = 0;
  // The regular files in the folder, sorted by name.
  virtual std::vector<File> files_in(const std::string& folder) = 0;
  // Errors: `not_found`; `corrupt` if the file is unreadable or exceeds `bytes_max`; `internal` if a retry may work.
  virtual Result<std::string> read(const std::string& path, std::size_t bytes_max) = 0;
  // Replaces the file atomically, without a sync, and creates its folder if needed. `overloaded` on a full disk.
  virtual Status write(const std::string& path, std::string_view bytes) = 0;
  virtual void remove(const std::string& path) = 0;
  // The free space on this folder's disk; nullopt if unknown.
  virtual std::optional<std::uint64_t> free_bytes(const std::string&) { return std::nullopt; }
  // Starts writing the file to the disk. Calling this for many files before their syncs makes those two to three times
  // faster, because the first sync then commits all of them.
  virtual void start_sync(const std::string&) {}
  // Syncs a file's bytes, or a folder's names. `corrupt`: the disk lost the file, or the folder's entries since its
  // last sync, and they have been removed. So use it only on folders that hold nothing but such files. `not_found`:
  // there is no such file. Any other error: the sync was not attempted, and may be retried.
  virtual Status sync(const std::string& path) = 0;
  // Marks the file as durable, together with its name, so that the next daemon need not sync it again.
  virtual void mark_synced(const std::string&) {}
};

inline bool is_lost(const Error& error) {
  return error.kind == ErrorKind::corrupt || error.kind == ErrorKind::not_found;
}

// The file system of this machine. Nobody may write to a file that is marked as synced.
Disk& local_disk();

}  // namespace hansa::staging

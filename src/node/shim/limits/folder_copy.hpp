// FolderCopy: copies a folder to a guest's disk, and after the job applies the guest's changes to the original.
//
// Write-back knows files by their inodes (folder_changes.hpp). So an unchanged file is not touched, and one that the
// guest renamed or wrote in place keeps its original inode. No link is followed. Nothing of the guest may be alive.
#pragma once

#include <sys/stat.h>

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>

namespace hansa {

// Gives `to` the size and the data of `from`, and skips holes. Calls `copied` after each range that it has copied.
bool copy_sparse_file(int from, int to, const std::function<void(off_t at, off_t bytes)>& copied = {});

// Methods that return false leave the cause in errno.
class FolderCopy {
 public:
  using Owner = std::pair<uid_t, gid_t>;

  // `spare` is a free name on the file system of the original.
  FolderCopy(std::string spare, std::uint64_t reserve_bytes)
      : spare_(std::move(spare)), reserve_bytes_(reserve_bytes) {}

  bool copy_in(const std::string& original, const std::string& copy, Owner owner);
  // Removes from the original what the guest changed or deleted in the copy, except files that copy_back() will
  // overwrite. If this object did not do the copy_in(), it compares the files' modification times.
  void drop_changed(const std::string& original, const std::string& copy);
  // Copies a file or folder back. If the host's free space is below `reserve_bytes`, it frees each piece of `copy` once
  // that is copied. If this process is killed, another one can continue.
  bool copy_back(const std::string& copy, const std::string& original);
  bool lacked_room() const { return lacked_room_; }

 private:
  struct Copied {
    std::string identity;
    struct stat facts;
  };

  bool copy_entry(const std::string& from, const std::string& to);
  bool copy_file(const std::string& from, const std::string& to, const struct stat& facts);
  bool take_attributes(int file, const struct stat& facts) const;
  bool take_attributes(const std::string& path, const struct stat& facts) const;
  void note_copies(const std::string& original, const std::string& copy);
  void drop_entry(const std::string& original, const std::string& copy);
  void give_up(int file, off_t at, off_t bytes);

  const std::string spare_;  // holds the originals of changed files, by the identity of their copies
  const std::uint64_t reserve_bytes_;
  std::optional<Owner> owner_;                // set only during copy_in()
  std::map<std::string, Copied> copies_;      // by the path of the original
  std::set<std::string> unchanged_;           // paths of originals that the guest did not change
  std::map<ino_t, std::string> first_names_;  // where each hard-linked file was first copied to
  off_t given_up_bytes_ = 0;
  bool has_spares_ = false;
  bool lacked_room_ = false;
};

}  // namespace hansa

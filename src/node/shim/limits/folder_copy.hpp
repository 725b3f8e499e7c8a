// FolderCopy: copies a folder to a guest's disk, and after the job applies the guest's changes to the original.
//
// Write-back knows files by their inodes (folder_changes.hpp). So an unchanged file is not touched, and one that the
// guest renamed or wrote in place keeps its original inode. No link is followed. Nothing of the guest may be alive.
#pragma once

#include <sys/stat.h>

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace hansa {

// The names in a folder, each with a slash before it. Returns nullopt after an error.
std::optional<std::vector<std::string>> entry_names(const std::string& folder);
bool is_same_time(const timespec& one, const timespec& other);

// Methods that return false leave the cause in errno.
class FolderCopy {
 public:
  using Owner = std::pair<uid_t, gid_t>;

  // `spare` is a free name on the file system of the original.
  FolderCopy(std::string spare, std::uint64_t reserve_bytes)
      : spare_(std::move(spare)), reserve_bytes_(reserve_bytes) {}

  bool copy_in(const std::string& original, const std::string& copy, Owner owner);
  // Copies a file or folder of a layer. The original stays as it is, and nothing is copied back to it.
  bool add(const std::string& from, const std::string& to, Owner owner);
  // Keeps copy_back() from making the file at this path.
  void skip(std::string original) { unchanged_.insert(std::move(original)); }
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

  bool copy_tree(const std::string& from, const std::string& to);
  bool copy_entry(const std::string& from, const std::string& to);
  bool copy_file(const std::string& from, const std::string& to, const struct stat& facts);
  bool take_attributes(int file, const struct stat& facts) const;
  bool take_attributes(const std::string& path, const struct stat& facts) const;
  void note_copies(const std::string& original, const std::string& copy);
  void drop_entry(const std::string& original, const std::string& copy);
  void give_up(int file, off_t at, off_t bytes);

  const std::string spare_;  // holds the originals of changed files, by the identity of their copies
  const std::uint64_t reserve_bytes_;
  std::optional<Owner> owner_;                // set only during copy_in() and add()
  std::map<std::string, Copied> copies_;      // by the path of the original
  std::set<std::string> unchanged_;           // paths of originals that the guest did not change
  std::map<ino_t, std::string> first_names_;  // where each hard-linked file was first copied to
  off_t given_up_bytes_ = 0;
  bool has_spares_ = false;
  bool lacked_room_ = false;
};

}  // namespace hansa

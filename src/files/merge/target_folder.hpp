// TargetFolder: the folder that results are written to. Paths are relative to it, and no link is followed.
//
// What it makes gets the mode, group and ACL that the job would have given it here.
#pragma once

#include <sys/stat.h>

#include <map>
#include <set>
#include <string>
#include <vector>

#include "src/files/merge/file_blocks.hpp"
#include "src/files/merge/write_back.hpp"

namespace hansa::staging {

bool same_content(const ManifestEntry& a, const ManifestEntry& b);

struct FoundFile {
  struct stat facts {};
  ManifestEntry entry;
  bool is_read = false;  // `entry` is valid; false for a pipe, an unreadable file, or one that changed meanwhile

  bool exists() const { return facts.st_mode != 0; }
  bool is_file() const { return S_ISREG(facts.st_mode); }
  bool is_folder() const { return S_ISDIR(facts.st_mode); }
  FileId id() const { return {facts.st_dev, facts.st_ino}; }
  // Whether the path has the content of `other`. A null `other` asks whether the path is absent.
  bool holds(const ManifestEntry* other) const {
    return other == nullptr ? !exists() : is_read && same_content(entry, *other);
  }
};

class TargetFolder {
 public:
  TargetFolder(Fd root, const WriteBack& plan) : root_(std::move(root)), plan_(plan) {}

  int root() const { return root_.get(); }
  // Like lstat(). All fields are zero if the path does not exist.
  struct stat facts_of(const std::string& path) const;
  // Reads and hashes the path at the first call. Later calls return that first result, even if the path has changed.
  const FoundFile& look(const std::string& path);
  bool is_unchanged(const std::string& path, const FoundFile& before) const;
  bool may_write(const std::string& path) const;
  Fd open_to_read(const std::string& path) const;
  // Opens a file for writing, even if it is read-only, as long as this user owns it.
  Fd open_to_edit(const std::string& path, int flags) const;

  // Also creates missing parents. The new folder is writable for its owner, whatever `mode` says.
  Status make_folder(const std::string& path, mode_t mode);
  Status make_folder(const std::string& path) { return make_folder(path, 0777 & ~plan_.umask); }
  // Creates and syncs a new file or link. With a `model` path, it gets that file's group, ACL and extended attributes.
  Status make_file(const std::string& path, const ManifestEntry& entry, const Blocks& blocks,
                   const std::string& model = "");
  // The name of an unfinished file for `path` in `folder`. It is the same after a crash.
  std::string draft_name(const std::string& folder, const std::string& path) const;
  Status rename(const std::string& from, const std::string& to, bool replaces);
  // Syncs the folders in which entries were created or renamed, so that those changes survive a crash.
  Status sync();

 private:
  bool inherits_acl(const std::string& folder, mode_t mode, mode_t widest) const;
  void give_group(const std::string& path) const;

  Fd root_;
  const WriteBack& plan_;
  std::map<std::string, FoundFile> found_;
  std::set<std::string> unsynced_;
};

}  // namespace hansa::staging

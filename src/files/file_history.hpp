// FileHistory: learns from repeated looks at a folder which of its files are logs, and which are written anew.
//
// A log is a text file that keeps gaining lines, whatever its name. A save in progress grows too. It differs in that it
// is not text, grows at a disk's speed, replaces an earlier version, or follows a numbered file that is finished.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "src/files/pack.hpp"
#include "src/files/tree_walk.hpp"

namespace hansa::staging {

struct FileFacts {
  std::uint64_t device = 0, inode = 0, size = 0;
  std::int64_t modified_ns = 0, changed_ns = 0;
  bool is_file = false;
  bool operator==(const FileFacts&) const = default;
};
using FolderListing = std::map<std::string, FileFacts>;

// Also lists the paths that the walk refused, without facts.
FolderListing list_facts(int folder, const WalkedTree& tree);
// Matches the versions of a numbered file, such as step-100/model.pt and step-200/model.pt.
std::string without_digits(std::string path);

class FileHistory {
 public:
  // Reads the ends of the files that have changed since the last call.
  void look(int folder, const FolderListing& listing);

  // By its name (log_names.hpp), or by what the looks have shown.
  bool is_log(const std::string& path) const;
  bool was_rewritten(const std::string& path) const;
  // The file that has changed at the most looks in a row, other than a log that grows. Numbered files count as one.
  const std::string& restless_file() const { return restless_file_; }

 private:
  struct File {
    FileFacts facts;
    std::string end{};   // its last bytes at the previous change, if it is text
    unsigned gains = 0;  // how often it was seen to gain lines
    bool was_rewritten = false;
    bool outlasted_save = false;  // it went on gaining lines after other files were saved

    bool gains_lines() const { return gains >= 2 && !was_rewritten; }
  };

  static void note_change(int folder, const std::string& path, const FileFacts& facts, File& file);
  void find_logs();
  void find_restless_file(const std::vector<std::string>& changed);

  std::map<std::string, File> files_;
  std::set<std::string> logs_;
  std::map<std::string, unsigned> changes_in_a_row_;  // by a path without its digits
  std::string restless_file_;
};

}  // namespace hansa::staging

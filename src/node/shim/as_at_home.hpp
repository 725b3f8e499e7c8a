// Gives a job in a copy of its folder what it would have in the original: its logs, links to mounts, and system files.
#pragma once

#include <sys/stat.h>

#include <string>
#include <utility>
#include <vector>

#include "src/node/shim/folder_streams.hpp"

namespace hansa {

// Makes the job's logs appear in its folder. The destructor removes those logs and the links to mounts, so that they
// are not sent back as results. A log that the job has moved or replaced stays, and becomes a result.
class FolderAsAtHome {
 public:
  // `logs_on_disk` is GuestDisk::logs_folder().
  FolderAsAtHome(const RunSpec& spec, int control_folder, int logs_on_disk, FolderStreams& streams);
  FolderAsAtHome(const FolderAsAtHome&) = delete;
  FolderAsAtHome& operator=(const FolderAsAtHome&) = delete;
  ~FolderAsAtHome();

 private:
  struct ShownLog {
    std::string path;
    struct stat facts {};       // when the job started
    bool is_continued = false;  // the job appends to a log file that came with its inputs
  };

  Fd open_parent(const std::string& path) const;
  void make_folders_for(const std::string& path);
  Fd show_log(const std::string& path, int logs, const char* stream);
  void remove_log(const ShownLog& log) const;

  const RunSpec& spec_;
  Fd work_;
  std::vector<ShownLog> logs_;
  std::vector<std::string> made_folders_;  // for logs, the deepest first
};

using TextPairs = std::vector<std::pair<std::string, std::string>>;

// Splits lines of two tab-separated texts, the format of links_variable and system_files_variable.
TextPairs pairs_in(const std::string& text);

// Creates the symbolic links of links_variable. Call it as the job's user, after all mounts: root must not follow them.
void link_to_mounts(const RunSpec& spec);

// Warns on stderr of system files that this host lacks. It runs in the job's process, and allocates nothing.
void tell_missing_system_files(const TextPairs& files);

}  // namespace hansa

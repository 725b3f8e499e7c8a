// What a job has at home, and would miss in a copy of its folder: its own logs, links to its mounts, and system files.
#pragma once

#include <sys/stat.h>

#include <string>
#include <utility>
#include <vector>

#include "src/node/shim/folder_streams.hpp"

namespace hansa {

// Shows the job's logs in its folder while it lives. Afterwards it takes logs and links away again, since they are no
// results. A log that the job has moved or replaced stays, and is a result.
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
    bool is_continued = false;  // the job appends to a log that it has brought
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

// The lines of a variable such as links_variable.
TextPairs pairs_in(const std::string& text);

// In the job's process, as its user and after all mounts: root must never follow a link that a job has chosen.
void link_to_mounts(const RunSpec& spec);

// In the job's process. Allocates nothing.
void tell_missing_system_files(const TextPairs& files);

}  // namespace hansa

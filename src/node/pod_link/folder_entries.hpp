// Work on the entries of a folder that a job has written. It follows no link, and holds one name at a time.
#pragma once

#include <dirent.h>

#include <memory>
#include <string>

#include "src/node/pod_link/file_entry.hpp"

namespace hansa::kubernetes {

class FolderNames {
 public:
  explicit FolderNames(int folder);

  // Null after the last, with errno set if the folder could not be read.
  const char* next();

 private:
  struct Close {
    void operator()(DIR* listing) const { ::closedir(listing); }
  };
  std::unique_ptr<DIR, Close> listing_;
};

// Opens a subfolder after giving its owner full access. The caller sets the final mode when it is done.
Fd enter_folder(int parent, const std::string& name);
// Removes a file, or a folder with all its content.
void remove_entry(int parent, const std::string& name);
void set_mode_and_time(int file, const FileEntry& entry);

}  // namespace hansa::kubernetes

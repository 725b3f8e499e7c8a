// UnlockedFolders: the user's own read-only folders in which a job changed something, writable while this lives.
//
// Their copies were read-only too, so the job has overcome that by itself. Each is noted first, and so is locked again
// after a crash.
#pragma once

#include <string>
#include <vector>

#include "src/files/merge/merge.hpp"

namespace hansa::staging {

class UnlockedFolders {
 public:
  explicit UnlockedFolders(Merge& merge);
  UnlockedFolders(const UnlockedFolders&) = delete;
  UnlockedFolders& operator=(const UnlockedFolders&) = delete;
  ~UnlockedFolders();

 private:
  void unlock(const std::string& path);
  void set_writable(const std::string& path, bool is_writable) const;

  Merge& merge_;
  std::vector<std::string> paths_;
};

}  // namespace hansa::staging

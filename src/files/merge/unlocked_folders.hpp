// UnlockedFolders: during its lifetime, makes the user's read-only folders writable if the job changed their content.
//
// The job's copies were read-only too, so the job overrode that on purpose. Each folder is noted before it is unlocked,
// so that an attempt after a crash locks it again.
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

// Whether a process of this machine has a file open for writing.
#pragma once

#include <chrono>
#include <functional>
#include <optional>

#include "src/files/merge/write_back.hpp"

namespace hansa::staging {

// Of the processes that this one may look into: as root, all.
OpenFiles list_open_files();

// The kernel refuses a lease on such a file, which is quick to try and misses no process. But only its owner may try,
// and NFS refuses for other reasons too. Then the list of open files decides.
class Writers {
 public:
  explicit Writers(const std::function<OpenFiles()>& list) : list_(list ? list : list_open_files) {}

  // `file` is open for reading. A writer gets a moment to finish.
  Writing of(int file);

 private:
  Writing listed(int file);

  std::function<OpenFiles()> list_;
  OpenFiles open_;
  std::optional<std::chrono::steady_clock::time_point> listed_at_;
  int waits_left_ = 50;  // for all files together
};

}  // namespace hansa::staging

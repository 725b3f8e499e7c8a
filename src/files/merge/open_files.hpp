// Whether a process of this machine has a file open for writing.
#pragma once

#include <chrono>
#include <functional>
#include <optional>

#include "src/files/merge/write_back.hpp"

namespace hansa::staging {

// Lists the files that are open for writing, in all processes that this one may inspect in /proc (as root: all).
OpenFiles list_open_files();

// Detects writers by asking for a read lease (F_SETLEASE), which is quick and misses no process. But only a file's
// owner may ask, and NFS refuses leases for other reasons too. In those cases the list of open files decides.
class Writers {
 public:
  explicit Writers(const std::function<OpenFiles()>& list) : list_(list ? list : list_open_files) {}

  // `file` must be open for reading. Waits up to 50 ms for a writer to close it.
  Writing of(int file);

 private:
  Writing listed(int file);

  std::function<OpenFiles()> list_;
  OpenFiles open_;
  std::optional<std::chrono::steady_clock::time_point> listed_at_;
  int waits_left_ = 50;  // for all files together
};

}  // namespace hansa::staging

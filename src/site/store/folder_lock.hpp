// One daemon a store: an flock on the state folder itself, and on a file in it.
//
// The folder's lock can't be removed while a daemon has it, as a file's can. The file says who has it, and keeps out
// daemons of a release that locked nothing else. The kernel drops both with the process, however that ends, so there is
// nothing stale to clean up. They are not inherited by the jobs that the daemon starts.
#pragma once

#include <filesystem>

#include "hansa/types/result.hpp"
#include "src/base/os/fd.hpp"

namespace hansa {

class FolderLock {
 public:
  // Refused, naming the process that holds it, when another has it already.
  static Result<FolderLock> take(const std::filesystem::path& folder);
  // Whether a process has the lock now. Changes no file, and delays a daemon that starts only for a moment.
  static bool is_taken(const std::filesystem::path& folder);

 private:
  FolderLock(Fd folder, Fd file) : folder_(std::move(folder)), file_(std::move(file)) {}
  Fd folder_;
  Fd file_;
};

}  // namespace hansa

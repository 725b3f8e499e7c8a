// HiddenRuns: knows the processes that the daemon's socket refuses: those of guests, and of runs with a private view.
//
// Such a view covers the socket. But a cover goes with the file that it lies on, and each daemon makes its socket anew.
// Only /proc and the runs' folders are asked, so the answer holds from a daemon's first moment.
#pragma once

#include <sys/types.h>

#include <string>

#include "src/backends/shared/disk/run_folders.hpp"

namespace hansa {

class HiddenRuns {
 public:
  explicit HiddenRuns(const RunFolders& folders);

  // For the peer of a socket, as the kernel names it. True too for one that has ended, and may have left its
  // connection to another. Any thread.
  bool may_have(pid_t pid, uid_t uid) const;

 private:
  std::string control_folder_of(pid_t pid) const;  // empty: it is no wrapper of this site
  bool may_have_view_of_run(pid_t pid) const;

  std::string root_;  // of the runs, as the kernel has it
  ino_t own_mounts_;  // this process's mount namespace; 0: unknown
};

}  // namespace hansa

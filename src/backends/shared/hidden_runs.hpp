// HiddenRuns: knows the processes of a site's runs that have a view of their own (private_view.hpp).
//
// Such a view covers the daemon's socket. But a cover goes with the file that it lies on, and each daemon makes its
// socket anew. So the socket itself refuses these processes. Only /proc is asked: that holds from a daemon's first
// moment, and for the runs of earlier releases.
#pragma once

#include <sys/types.h>

#include <string>

#include "src/backends/shared/run_folders.hpp"

namespace hansa {

class HiddenRuns {
 public:
  explicit HiddenRuns(const RunFolders& folders);

  // For the peer of a socket, as the kernel names it. True too for one that has ended, and may have left its
  // connection to another. Any thread.
  bool may_have(pid_t pid, uid_t uid) const;

 private:
  bool is_wrapper(pid_t pid) const;
  bool may_be_below_wrapper(pid_t pid) const;
  bool may_have_view_of_run(pid_t pid) const;

  std::string root_;  // of the runs, as the kernel has it
  ino_t own_mounts_;  // this process's mount namespace; 0: unknown
};

}  // namespace hansa

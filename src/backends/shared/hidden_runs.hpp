// HiddenRuns: recognises the processes that the daemon's socket refuses: those of guests and of runs in a private view.
//
// A private view hides the socket under a mount. But that mount vanishes with the file, and each daemon makes its
// socket anew. The answer comes only from /proc and the runs' folders, so it is right from the daemon's start.
#pragma once

#include <sys/types.h>

#include <string>

#include "src/backends/shared/disk/run_folders.hpp"

namespace hansa {

class HiddenRuns {
 public:
  explicit HiddenRuns(const RunFolders& folders);

  // Whether the socket's peer, as SO_PEERCRED names it, may belong to such a run. Also true if the process has ended,
  // because it may have passed its connection on. Any thread.
  bool may_have(pid_t pid, uid_t uid) const;

 private:
  std::string control_folder_of(pid_t pid) const;  // empty: the process is not a wrapper of this site
  bool may_have_view_of_run(pid_t pid) const;

  std::string root_;  // the folder of the runs, with symbolic links resolved
  ino_t own_mounts_;  // this process's mount namespace; 0: unknown
};

}  // namespace hansa

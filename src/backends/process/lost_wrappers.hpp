// LostWrappers: ends the wrappers of this site whose run folders this daemon does not have.
//
// Problem: wrappers outlive their daemon. After a restore into another folder, or the loss of the state folder, no
// folder leads to them, and their jobs would go on using cores that the site offers as free. Idea: a wrapper has its
// site's identity in its environment, so /proc shows it. Each daemon holds a lock on its folder of runs, and a wrapper
// keeps its own folder open. So the lock shows whether another daemon of the site still looks after the wrapper, even
// if the folder was moved or deleted. Such a wrapper is left alone until that daemon has been gone for a while.
//
// Threading: only the supervisor's loop calls it.
#pragma once

#include <functional>
#include <map>
#include <string>
#include <vector>

#include "src/backends/shared/disk/run_folders.hpp"
#include "src/backends/shared/settings.hpp"
#include "src/base/os/event_loop.hpp"
#include "src/node/run/process_handle.hpp"

namespace hansa {

class LostWrappers {
 public:
  using Ended = std::function<void(const RunKey& run)>;

  // The folder of runs must exist. `folders` and `loop` must outlive this object.
  LostWrappers(const BackendSettings& settings, const RunFolders& folders, EventLoop& loop, Ended ended);

  // The "NAME=value" that marks the environment of each wrapper as this site's; empty at a site without keys.
  std::string mark() const;
  // Searches /proc for lost wrappers, and returns their runs. Runs for which `is_watched` is true are left out.
  std::vector<RunKey> find(const std::function<bool(const RunKey&)>& is_watched);
  bool has(const RunKey& run) const { return wrappers_.contains(run); }
  // Returns false if another living daemon has the run. Otherwise stops it, and calls `ended` once all of it is dead.
  bool stop(const RunKey& run);

 private:
  struct Wrapper {
    ProcessIdentity process;
    Fd runs_folder;             // the folder of runs that holds, or held, the wrapper's folder
    int seconds_alone = 0;      // since its daemon was last seen
    int seconds_stopping = -1;  // negative: it was not asked to stop
  };

  bool is_of_this_site(pid_t pid, const std::string& control_folder) const;
  bool has_other_daemon(const Wrapper& wrapper) const;
  void look_again(const RunKey& run);

  const RunFolders& folders_;
  EventLoop& loop_;
  const Ended ended_;
  const std::string identity_;
  const int patience_s_;  // from the request to stop until the kill
  Fd lock_;
  std::map<RunKey, Wrapper> wrappers_;
};

}  // namespace hansa

// WorkspaceMirror: a backend whose jobs work on disks that the daemon can't see, so a run's folder is only a mirror.
#pragma once

#include <unistd.h>

#include <atomic>
#include <cerrno>
#include <thread>

#include "hansa/ports/backend.hpp"
#include "src/base/os/live_folder.hpp"

namespace hansa {

class WorkspaceMirror {
 public:
  virtual ~WorkspaceMirror() = default;
  // Waits until the run's folder has all that the job has written to its workspace. Any thread, but one for each run.
  virtual Status fetch_workspace(const RunKey& run, const std::atomic<bool>& cancelled) = 0;
};

// While a wrapper copies the results back from a guest's disk, the work folder is complete in neither place.
inline bool is_being_brought_back(const std::string& work) {
  return work_folder_in_job(work) != work && ::access(work.c_str(), F_OK) != 0 && errno == ENOENT;
}

// Returns the run's work folder once it has the latest files of its workspace. Works with any backend.
inline Result<std::string> current_folder_of(Backend& backend, const RunKey& run, const std::atomic<bool>& cancelled) {
  auto* mirror = dynamic_cast<WorkspaceMirror*>(&backend);
  const auto fetched = mirror != nullptr ? mirror->fetch_workspace(run, cancelled) : success();
  auto work = fetched ? backend.folder_of(run) : fetched.error();
  while (work && !cancelled && is_being_brought_back(*work)) {
    std::this_thread::sleep_for(std::chrono::milliseconds(100));
    work = backend.folder_of(run);
  }
  return work;
}

}  // namespace hansa

// WorkspaceMirror: a backend whose jobs work on disks that the daemon can't see, so a run's folder is only a mirror.
#pragma once

#include <atomic>

#include "hansa/ports/backend.hpp"

namespace hansa {

class WorkspaceMirror {
 public:
  virtual ~WorkspaceMirror() = default;
  // Waits until the run's folder has what the job has written to its workspace so far. Any thread, one for a run.
  virtual Status fetch_workspace(const RunKey& run, const std::atomic<bool>& cancelled) = 0;
};

// Of any backend: the run's work folder, with the latest files of its workspace.
inline Result<std::string> current_folder_of(Backend& backend, const RunKey& run, const std::atomic<bool>& cancelled) {
  auto* mirror = dynamic_cast<WorkspaceMirror*>(&backend);
  const auto fetched = mirror != nullptr ? mirror->fetch_workspace(run, cancelled) : success();
  return fetched ? backend.folder_of(run) : fetched.error();
}

}  // namespace hansa

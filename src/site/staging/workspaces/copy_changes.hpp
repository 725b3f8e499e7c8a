// What a job has changed in its copy of a workspace. Both calls wait for the disk; `work` is the run's work folder.
#pragma once

#include <optional>
#include <set>
#include <string>

#include "hansa/types/reason.hpp"

namespace hansa::staging {

// Notes size, time and kind of each file of the copy, before the job starts.
Status note_copied_files(int work);

struct CopyChanges {
  std::set<std::string> paths;  // new or changed paths and their parents, without caches
  Reason problem;               // why the list is incomplete
};

// Returns nullopt if note_copied_files() was not called, which means that the run has no copy.
std::optional<CopyChanges> changes_in_copy(int work);

}  // namespace hansa::staging

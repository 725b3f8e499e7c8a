// Which files of its checkpoint folder a process of the job is writing at this moment.
#pragma once

#include <sys/types.h>

#include <set>
#include <string>

namespace hansa {

// Returns the files in `folder` that the process has open for writing and that changed in the last 5 seconds, except
// logs. `folder` is the path as the job sees it; if it is empty, so is the result.
std::set<std::string> open_saves_of(pid_t process, const std::string& folder);

}  // namespace hansa

// Which files of its checkpoint folder a process of the job is writing at this moment.
#pragma once

#include <sys/types.h>

#include <set>
#include <string>

namespace hansa {

// Those that it has open for writing and has changed in the last seconds, except logs. `folder` is the path that the
// job sees; without one there are none.
std::set<std::string> open_saves_of(pid_t process, const std::string& folder);

}  // namespace hansa

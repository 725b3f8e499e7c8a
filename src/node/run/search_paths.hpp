// Lists of folders in an environment that was made on another machine: PATH, PYTHONPATH and the like.
//
// The wrapper looks which of them exist, because under a batch system the daemon may run on another machine than the
// job, and because a file system that does not answer must hold up this job alone.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace hansa {

inline constexpr std::string_view default_path = "/usr/local/bin:/usr/bin:/bin";

// Drops absolute paths that do not exist here from the variables `names` of an environment of "NAME=value". A variable
// that has none left is removed; PATH then has its default.
void drop_missing_folders(const std::vector<std::string>& names, std::vector<std::string>& environment);

}  // namespace hansa

// Lists of folders in an environment that was made on another machine: PATH, PYTHONPATH and the like.
//
// The wrapper checks which folders exist: the daemon may be on another machine, and must not hang on a file system.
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

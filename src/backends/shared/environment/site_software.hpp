// The software that a site offers to jobs: the file that prepares their environment, and its modules.
#pragma once

#include <string>
#include <vector>

#include "hansa/types/result.hpp"

namespace hansa {

// The text of backend.environment; empty for an empty path. The daemon reads it, since jobs don't see the site's
// folder.
Result<std::string> read_preparation(const std::string& path);

// Adds the lines that let a job with this script load the modules in `folders`.
std::string preparation_with_modules(const std::string& preparation, const std::vector<std::string>& folders,
                                     const std::string& script, bool is_guest);

// Labels are part of the site's record, which every member keeps.
inline constexpr std::size_t module_labels_max = 2'000;

// "module:gcc=12.2" for each module file below these folders, as Environment Modules and Lmod lay them out. Where that
// would be too many, the names without versions; an error if even those are.
Result<std::vector<std::string>> module_labels_in(const std::vector<std::string>& folders);

}  // namespace hansa

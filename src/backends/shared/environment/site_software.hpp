// The software that a site offers to jobs: the file that prepares their environment, and its modules.
#pragma once

#include <string>

#include "hansa/types/result.hpp"
#include "src/backends/shared/settings.hpp"

namespace hansa {

// The text of backend.environment; empty for an empty path. The daemon reads it, since jobs don't see the site's
// folder.
Result<std::string> read_preparation(const std::string& path);

// Adds the lines that let this job load the site's modules, or those that it brings.
std::string preparation_with_modules(const std::string& preparation, const BackendSettings& settings,
                                     const StartRun& command, const std::string& script);

}  // namespace hansa

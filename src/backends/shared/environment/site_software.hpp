// The software that a site offers to jobs: the file that prepares their environment, and its modules.
#pragma once

#include <string>

#include "hansa/types/result.hpp"
#include "src/backends/shared/settings.hpp"

namespace hansa {

// Reads the file that backend.environment names, if any. The daemon does this, since jobs don't see the site's folder.
Result<std::string> read_preparation(const std::string& path);

std::string preparation_with_modules(const std::string& preparation, const BackendSettings& settings,
                                     const StartRun& command, const std::string& script);

// The lines that give a job the modules of its own site's system, in place of this site's preparation.
std::string preparation_in_system(const JobSystem& system, const std::string& script);

}  // namespace hansa

// Finds another package's program, such as Slurm's sbatch, in a search path where a link to hansa may have its name.
#pragma once

#include <unistd.h>

#include <filesystem>
#include <sstream>
#include <string>

namespace hansa {

// Returns the first match that is not a link to hansa, or "".
inline std::string find_program(const std::string& name, const std::string& search_path) {
  std::istringstream folders(search_path);
  for (std::string folder; std::getline(folders, folder, ':');) {
    std::error_code error;
    const auto path = std::filesystem::path(folder) / name;
    if (folder.empty() || ::access(path.c_str(), X_OK) != 0) continue;
    if (std::filesystem::canonical(path, error).filename() != "hansa") return std::filesystem::absolute(path, error);
  }
  return {};
}

inline std::string from_environment(const char* name) {
  const char* value = std::getenv(name);
  return value != nullptr ? value : "";
}

}  // namespace hansa

// Other people's programs in a search path, where Hansa's stand-ins may have the same names.
#pragma once

#include <unistd.h>

#include <filesystem>
#include <sstream>
#include <string>

namespace hansa {

// The first one that is no link to hansa; empty when there is none.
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

// Empty when it is not set.
inline std::string from_environment(const char* name) {
  const char* value = std::getenv(name);
  return value != nullptr ? value : "";
}

}  // namespace hansa

#pragma once

#include <filesystem>

namespace hansa {

// Returns the path itself if it exists, else its nearest ancestor that does.
inline std::filesystem::path nearest_existing(std::filesystem::path path) {
  std::error_code error;
  while (!std::filesystem::exists(path, error) && path.has_relative_path()) path = path.parent_path();
  return path;
}

}  // namespace hansa

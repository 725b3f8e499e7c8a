#pragma once

#include <filesystem>
#include <string>

namespace hansa {

// Where a program of this name lies beside this one.
inline std::string helper_path(const char* name) {
  std::error_code error;
  return std::filesystem::read_symlink("/proc/self/exe", error).replace_filename(name).string();
}

}  // namespace hansa

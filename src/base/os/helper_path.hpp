#pragma once

#include <sys/auxv.h>

#include <filesystem>
#include <string>

namespace hansa {

// The path of this program, or of the bundled ld.so in the same folder if that started it. Empty without /proc.
inline std::filesystem::path running_file() {
  std::error_code error;
  return std::filesystem::read_symlink("/proc/self/exe", error);
}

inline std::string helper_path(const char* name) {
  return running_file().replace_filename(name).string();
}

// The path that runs this program again. Prefers /proc/self/exe, which survives an upgrade, unless that is ld.so.
inline std::string own_program(const char* name) {
  return ::getauxval(AT_BASE) != 0 ? "/proc/self/exe" : helper_path(name);
}

}  // namespace hansa

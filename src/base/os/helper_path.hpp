#pragma once

#include <sys/auxv.h>

#include <filesystem>
#include <string>

namespace hansa {

// This program's file, or the release archive's loader if that runs it; both lie in one folder. Empty without /proc.
inline std::filesystem::path running_file() {
  std::error_code error;
  return std::filesystem::read_symlink("/proc/self/exe", error);
}

inline std::string helper_path(const char* name) {
  return running_file().replace_filename(name).string();
}

// The path that runs this program again: /proc/self/exe, which survives an upgrade, unless that is the ELF loader.
inline std::string own_program(const char* name) {
  return ::getauxval(AT_BASE) != 0 ? "/proc/self/exe" : helper_path(name);
}

}  // namespace hansa

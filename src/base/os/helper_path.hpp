#pragma once

#include <sys/auxv.h>

#include <filesystem>
#include <string>

namespace hansa {

// This program, or the archive's loader that runs it. Both are in the folder of the programs. Empty without /proc.
inline std::filesystem::path running_file() {
  std::error_code error;
  return std::filesystem::read_symlink("/proc/self/exe", error);
}

// Where a program of this name lies beside this one.
inline std::string helper_path(const char* name) {
  return running_file().replace_filename(name).string();
}

// What starts this dynamic program again: the running file, which outlasts an upgrade, unless that is a loader.
inline std::string own_program(const char* name) {
  return ::getauxval(AT_BASE) != 0 ? "/proc/self/exe" : helper_path(name);
}

}  // namespace hansa

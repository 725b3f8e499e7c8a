#pragma once

#include <sys/stat.h>

#include <string>

namespace hansa {

// A text that changes when the file is written, replaced or given another mode. Follows links. Empty without a file.
inline std::string file_version(const std::string& path) {
  struct stat facts {};
  if (::stat(path.c_str(), &facts) != 0) return "";
  return std::to_string(facts.st_ino) + " " + std::to_string(facts.st_size) + " " +
         std::to_string(facts.st_ctim.tv_sec) + "." + std::to_string(facts.st_ctim.tv_nsec) + ";";
}

}  // namespace hansa

// A new name of a file survives a power loss only once its folder is synced.
#pragma once

#include <fcntl.h>
#include <unistd.h>

#include <string>

#include "src/base/os/fd.hpp"

namespace hansa {

// Syncs the folder that holds `path`. Returns false with errno set on failure.
inline bool sync_folder_of(const std::string& path) {
  const auto slash = path.rfind('/');
  const auto folder = slash == std::string::npos ? std::string(".") : path.substr(0, slash + 1);
  const Fd opened(::open(folder.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  return opened.valid() && ::fsync(opened.get()) == 0;
}

}  // namespace hansa

// Reserves disk space for a file before the file needs it.
#pragma once

#include <fcntl.h>

#include <string>

#include "src/base/os/fd.hpp"

namespace hansa {

// Best effort; the file's size does not change. It closes a descriptor, which drops this process's locks on the file.
inline void keep_room_to_grow(const std::string& path, off_t bytes) {
  const Fd file(::open(path.c_str(), O_WRONLY | O_CREAT | O_CLOEXEC, 0600));
  if (file.valid()) ::fallocate(file.get(), FALLOC_FL_KEEP_SIZE, ::lseek(file.get(), 0, SEEK_END), bytes);
}

}  // namespace hansa

// Tells the file system that the folders in a folder have nothing to do with each other.
#pragma once

#include <fcntl.h>
#include <linux/fs.h>
#include <sys/ioctl.h>

#include <string>

#include "src/base/os/fd.hpp"

namespace hansa {

// Does what `chattr +T` does. ext4 then puts the subfolders in different block groups, and need not search one crowded
// group for each new file. Other file systems refuse the flag, which is harmless.
inline void spread_folders_in(const std::string& path) {
  const Fd folder(::open(path.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  int flags = 0;
  if (::ioctl(folder.get(), FS_IOC_GETFLAGS, &flags) != 0 || (flags & FS_TOPDIR_FL) != 0) return;
  flags |= FS_TOPDIR_FL;
  ::ioctl(folder.get(), FS_IOC_SETFLAGS, &flags);
}

}  // namespace hansa

// How a daemon tells commands that it is starting, before it has a socket: it holds a read lock on the socket's folder.
// The kernel drops the lock with the process, so a start that fails leaves no mark.
#pragma once

#include <fcntl.h>

#include <filesystem>

#include "src/base/os/fd.hpp"

namespace hansa {

inline Fd open_folder_of_socket(std::filesystem::path socket) {
  return Fd(::open(socket.replace_filename(".").c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
}

// The lock lasts while the returned descriptor is open. If locking fails, commands merely stop waiting sooner.
inline Fd mark_daemon_as_starting(const std::filesystem::path& socket) {
  auto folder = open_folder_of_socket(socket);
  struct flock lock = {.l_type = F_RDLCK};
  ::fcntl(folder.get(), F_OFD_SETLK, &lock);
  return folder;
}

inline bool is_daemon_starting(const std::filesystem::path& socket) {
  struct flock lock = {.l_type = F_WRLCK};
  return ::fcntl(open_folder_of_socket(socket).get(), F_OFD_GETLK, &lock) == 0 && lock.l_type != F_UNLCK;
}

}  // namespace hansa

// Measures and copies the data of a file, and skips its holes.
#pragma once

#include <sys/sendfile.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <functional>

namespace hansa {

inline constexpr off_t copy_piece_bytes = 16 << 20;

// The file's size without its holes. st_blocks can't be used, as a file system may compress files.
inline off_t data_bytes_in(int file) {
  off_t bytes = 0;
  for (off_t at = ::lseek(file, 0, SEEK_DATA); at >= 0;) {
    const auto end = ::lseek(file, at, SEEK_HOLE);
    bytes += end - at;
    at = ::lseek(file, end, SEEK_DATA);
  }
  return bytes;
}

// Gives `to` the size and the data of `from`. Calls `copied` after each range that it has copied.
inline bool copy_sparse_file(int from, int to, const std::function<void(off_t at, off_t bytes)>& copied = {}) {
  for (off_t at = ::lseek(from, 0, SEEK_DATA); at >= 0; at = ::lseek(from, at, SEEK_DATA)) {
    const auto end = ::lseek(from, at, SEEK_HOLE);
    if (end < 0 || ::lseek(to, at, SEEK_SET) < 0) return false;
    while (at < end) {
      const auto bytes = ::sendfile(to, from, &at, static_cast<std::size_t>(std::min(end - at, copy_piece_bytes)));
      if (bytes <= 0) return false;
      if (copied) copied(at - bytes, bytes);
    }
  }
  // Extend the file to its full size only now: otherwise a copy that failed would look complete, but end in zeros.
  if (errno != ENXIO) return false;
  const auto size = ::lseek(from, 0, SEEK_END);
  return ::lseek(to, 0, SEEK_END) == size || ::ftruncate(to, size) == 0;
}

}  // namespace hansa

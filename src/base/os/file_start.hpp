// Reads a file whose size has a limit, without reading on when the file is far larger or never ends.
#pragma once

#include <fcntl.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <optional>
#include <string>

#include "src/base/os/fd.hpp"

namespace hansa {

// The whole file, or more than `bytes_max` bytes of it if it is larger. A pipe is read too. Sets errno on failure.
inline std::optional<std::string> read_file_start(const std::string& path, std::size_t bytes_max) {
  const Fd file(::open(path.c_str(), O_RDONLY | O_CLOEXEC));
  if (!file.valid()) return std::nullopt;
  std::string bytes;
  std::array<char, 16'384> piece{};
  while (bytes.size() <= bytes_max) {
    const auto count = ::read(file.get(), piece.data(), piece.size());
    if (count == 0) break;
    if (count < 0 && errno != EINTR) return std::nullopt;
    if (count > 0) bytes.append(piece.data(), static_cast<std::size_t>(count));
  }
  return bytes;
}

}  // namespace hansa

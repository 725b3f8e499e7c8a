// A file that a person names on the command line. It may be a pipe, or "-" for standard input.
#pragma once

#include <fstream>
#include <string>

#include "hansa/types/result.hpp"
#include "hansa/types/translation.hpp"

namespace hansa::client {

inline Result<std::string> read_named_file(const std::string& path, std::size_t bytes_max) {
  std::ifstream file(path == "-" ? "/dev/stdin" : path, std::ios::binary);
  std::string bytes;
  std::string piece(std::size_t{64} << 10, '\0');
  while (file && bytes.size() <= bytes_max) {
    file.read(piece.data(), static_cast<std::streamsize>(piece.size()));
    bytes.append(piece, 0, static_cast<std::size_t>(file.gcount()));
  }
  if (bytes.size() > bytes_max)
    return usage_error(
        tr("{} has more than {} bytes: check that it is the right file", path, std::to_string(bytes_max)));
  if (!file.eof()) return not_found(tr("can't read the file {}: check its name and its rights", path));
  return bytes;
}

}  // namespace hansa::client

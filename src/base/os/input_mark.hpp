// An input file's mark is an extended attribute with the path at which the file was sent.
//
// The inode of a file changes when an overlay copies it up, but the mark stays, also through a rename. Only root sees
// it, so a job neither copies nor forges it. A file without a mark is one that the job has made.
#pragma once

#include <sys/xattr.h>

#include <array>
#include <cerrno>
#include <climits>
#include <optional>
#include <string>

namespace hansa {

inline constexpr const char* input_mark = "trusted.hansa.input";

inline bool set_input_mark(int file, const std::string& path) {
  return ::fsetxattr(file, input_mark, path.data(), path.size(), 0) == 0;
}

// The value of an open file's extended attribute. It is empty if the file has none, and nullopt after an error.
inline std::optional<std::string> attribute_of(int file, const char* name) {
  std::array<char, PATH_MAX> value{};
  const auto size = ::fgetxattr(file, name, value.data(), value.size());
  if (size >= 0) return std::string(value.data(), static_cast<std::size_t>(size));
  return errno == ENODATA || errno == ENOTSUP ? std::optional(std::string()) : std::nullopt;
}

}  // namespace hansa

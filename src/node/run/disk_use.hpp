// How much room a disk has, and how much of it a folder takes.
#pragma once

#include <cstdint>
#include <string>

namespace hansa {

struct DiskSpace {
  std::uint64_t free_bytes = ~std::uint64_t{0};  // for this process
  std::uint64_t all_bytes = 0;
  bool lacks_files = false;  // less than a hundredth of its files (inodes) can still be created
};
// The space on the file system of `path`. If statvfs() fails, the free space counts as unlimited.
DiskSpace space_at(const std::string& path);

// The disk space that the folder's files take. No link is followed, and a file with n hard links counts 1/n for each.
std::uint64_t bytes_used(const std::string& folder);

std::string size_text(std::uint64_t bytes);  // "10 GiB"

}  // namespace hansa

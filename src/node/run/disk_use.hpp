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
// Of the disk that `path` is on; all free when it can't be asked.
DiskSpace space_at(const std::string& path);

// What the files below take on the disk. No link is followed, and a file with several names counts in parts.
std::uint64_t bytes_used(const std::string& folder);

std::string size_text(std::uint64_t bytes);  // "10 GiB"

}  // namespace hansa

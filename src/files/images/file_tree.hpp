// Measures, secures and removes the files that a tool has written below a folder. No link is followed.
#pragma once

#include <cstdint>
#include <string>

#include "hansa/types/result.hpp"

namespace hansa::images {

struct TreeSize {
  std::uint64_t bytes = 0;  // on the disk
  std::uint64_t files = 0;  // with folders and links
};

// Changes the mode of folders that their owner can't list, so that no file escapes the count.
Result<TreeSize> measure_tree(const std::string& folder);

// Gives everything to this process's user, readable by all and writable by no other. Drops setuid, setgid and sticky
// bits, and removes devices, pipes and sockets. Nothing else may write there meanwhile.
Result<TreeSize> seal_tree(const std::string& folder);

// Also removes trees with unreadable or very deeply nested folders.
void remove_tree(const std::string& folder);

}  // namespace hansa::images

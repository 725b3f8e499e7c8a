#pragma once

#include <string>

namespace hansa::staging {

// A chunk that has been checked: its frame, and what that holds.
struct StoredChunk {
  std::string zstd;
  std::string bytes;
};

}  // namespace hansa::staging

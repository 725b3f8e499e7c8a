#pragma once

#include <string>

namespace hansa::staging {

// A chunk whose hash has been verified, both compressed and uncompressed.
struct StoredChunk {
  std::string zstd;
  std::string bytes;
};

}  // namespace hansa::staging

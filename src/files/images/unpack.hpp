// Unpacks an image's layers into the root folder in which its jobs run.
//
// umoci applies the layers and checks their digests. Under a root daemon it runs as a user that has no account, in a
// folder that no other process reaches.
#pragma once

#include <atomic>
#include <cstdint>
#include <string>

#include "hansa/types/result.hpp"

namespace hansa::images {

struct UnpackLimits {
  std::uint64_t bytes_max = 0;
  std::uint64_t files_max = 0;
  std::uint64_t free_bytes_min = 0;  // that the disk must keep
};

// Blocks. Moves the blobs out of the OCI layout, and fills the empty folder `target` on the same file system:
//   rootfs/      as seal_tree() leaves it; its links mean what they say only with rootfs as the root
//   config.json  the image's config
//   environment  its variables as NAME=VALUE, each ended by NUL
// Returns the bytes of rootfs. `refused`: the image is bad or beyond the limits; `overloaded`: it may work later.
Result<std::uint64_t> unpack(const std::string& layout, const std::string& target, const UnpackLimits& limits,
                             const std::atomic<bool>& stop);

}  // namespace hansa::images

// An ext4 file system in a sparse file. Both functions return what went wrong, or an empty text.
#pragma once

#include <cstdint>
#include <string>

namespace hansa {

// With room for at least `bytes` in `files` files. `formatter` is mke2fs.
std::string make_loop_file(const std::string& path, const std::string& formatter, std::uint64_t bytes,
                           std::uint64_t files);

// Gives the caller a mount namespace of its own first. The kernel frees mount and loop device with that namespace,
// however its processes end. Waits until an earlier mount of the file is gone.
std::string mount_loop_file(const std::string& path, const std::string& folder);

}  // namespace hansa

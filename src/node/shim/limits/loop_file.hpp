// An ext4 file system in a sparse file. Making and mounting return what went wrong, or an empty text.
#pragma once

#include <cstdint>
#include <string>

namespace hansa {

// Creates the file system with room for at least `bytes` in `files` files. `formatter` is the path of mke2fs.
std::string make_loop_file(const std::string& path, const std::string& formatter, std::uint64_t bytes,
                           std::uint64_t files);

// Gives the caller a mount namespace of its own first. The kernel frees mount and loop device with that namespace,
// however its processes end. Waits until an earlier mount of the file is gone.
std::string mount_loop_file(const std::string& path, const std::string& folder);

// Unmounts without syncing the file to the host's disk. Delete the file first: a crash could now leave it damaged.
void unmount_deleted_loop_file(const std::string& folder);

// How many warnings and errors the file system of `folder` has logged. Warnings count from Linux 5.10 on.
std::int64_t complaints_of_ext4(int folder);

}  // namespace hansa

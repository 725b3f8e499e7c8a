// Measures and removes the folders of volumes. Symbolic links inside them are not followed.
#pragma once

#include <cstdint>
#include <functional>
#include <string>

namespace hansa::staging {

inline constexpr std::uint64_t file_overhead_bytes = 4'096;

// `visit` may remove what it is given. A missing folder is empty.
void for_each_name(const std::string& folder, const std::function<void(const std::string& name)>& visit);
// A file with several hard links counts only its fraction of the size for each.
std::uint64_t tree_bytes(const std::string& path);
// Removes read-only folders too.
void remove_volume_tree(const std::string& path);
std::uint64_t free_disk_bytes(const std::string& folder);
// A folder that does not exist yet counts as being on its parent's disk.
bool on_one_disk(const std::string& one, const std::string& other);

// A path's modification time serves as the time of its last use.
void mark_used(const std::string& path);
std::int64_t last_used_ns(const std::string& path);
std::int64_t seconds_unused(const std::string& path);

}  // namespace hansa::staging

// Measures and removes the folders of volumes. No link is followed.
#pragma once

#include <cstdint>
#include <functional>
#include <string>

namespace hansa::staging {

inline constexpr std::uint64_t file_overhead_bytes = 4'096;

// `visit` may remove what it is given. A missing folder is empty.
void for_each_name(const std::string& folder, const std::function<void(const std::string& name)>& visit);
// A file with several names counts a part for each.
std::uint64_t tree_bytes(const std::string& path);
// Also where folders are read-only.
void remove_volume_tree(const std::string& path);
std::uint64_t free_disk_bytes(const std::string& folder);
// A folder that is not there yet counts by its parent.
bool on_one_disk(const std::string& one, const std::string& other);

// The time of the last change is that of the last use.
void mark_used(const std::string& path);
std::int64_t last_used_ns(const std::string& path);
std::int64_t seconds_unused(const std::string& path);

}  // namespace hansa::staging

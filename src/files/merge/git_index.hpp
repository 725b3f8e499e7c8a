// Compares git indexes. An index also caches each file's inode and times, so `git status` rewrites it in every copy of
// a repository without staging anything. A merge must not take that for a change.
#pragma once

#include <cstddef>
#include <string_view>

namespace hansa::staging {

inline constexpr std::size_t git_index_bytes_max = 16u << 20;

// Whether two indexes differ only in cached file status. False for any format but versions 2 and 3 with SHA-1.
bool stage_the_same(std::string_view index, std::string_view other);

}  // namespace hansa::staging

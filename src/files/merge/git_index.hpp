// git's index also caches each file's inode and times. So `git status` rewrites it in every copy of a repository, and
// changes nothing by that.
#pragma once

#include <cstddef>
#include <string_view>

namespace hansa::staging {

inline constexpr std::size_t git_index_bytes_max = 16u << 20;

// Whether two indexes differ only in that cache. False for any format but versions 2 and 3 with SHA-1.
bool stage_the_same(std::string_view index, std::string_view other);

}  // namespace hansa::staging

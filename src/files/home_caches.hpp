// The caches in a job's temporary home. They are not sent back with the results.
#pragma once

#include <fcntl.h>

#include <algorithm>
#include <array>
#include <string>
#include <string_view>

#include "src/files/beneath.hpp"

namespace hansa::staging {

// Paths relative to the home. Programs recreate these caches when they are missing.
inline constexpr auto caches_in_home = std::to_array<std::string_view>(
    {".apptainer/cache", ".cache", ".cargo/registry", ".ccache", ".conda/pkgs", ".cupy/kernel_cache", ".fontconfig",
     ".gradle/caches", ".julia/compiled", ".lmod.d/.cache", ".m2/repository", ".npm", ".nv", ".parallel/tmp",
     ".singularity/cache", ".triton", ".wget-hsts"});

// CACHEDIR.TAG is how a program marks its cache for tar and backup tools.
inline bool is_cache_in(int home, const std::string& path, bool is_folder) {
  if (std::ranges::find(caches_in_home, path) != caches_in_home.end()) return true;
  return is_folder && (path.ends_with("__pycache__") || open_beneath(home, path + "/CACHEDIR.TAG", O_PATH).valid());
}

}  // namespace hansa::staging

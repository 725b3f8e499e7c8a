// Mounts that lie within other mounts.
#pragma once

#include <string>
#include <vector>

#include "hansa/types/mount_path.hpp"
#include "src/node/run/run_mounts.hpp"

namespace hansa::kubernetes {

// The path of `inner`'s mount point within the source of the nearest enclosing mount. Empty if it lies in the image.
inline std::string mount_point_of(const Bind& inner, const std::vector<Bind>& all) {
  const Bind* outer = nullptr;
  for (const auto& each : all) {
    if (each.path == inner.path || !path_is_within(inner.path, each.path)) continue;
    if (outer == nullptr || each.path.size() > outer->path.size()) outer = &each;
  }
  return outer == nullptr ? "" : outer->source + inner.path.substr(outer->path.size());
}

}  // namespace hansa::kubernetes

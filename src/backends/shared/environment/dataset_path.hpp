// Where a job that has its own mounts sees its data sets. The path is the same at every host, so that links and
// configuration files that name it still hold in the next run.
#pragma once

#include <optional>
#include <string>

#include "hansa/types/datasets.hpp"

namespace hansa {

inline constexpr const char* datasets_path = "/hansa-data";

// Returns nothing for a name that can't be a folder's. The name may come from another site.
inline std::optional<std::string> path_of_dataset(const std::string& name) {
  if (!is_dataset_name(name) || name == "." || name == "..") return std::nullopt;
  return datasets_path + ("/" + name);
}

}  // namespace hansa

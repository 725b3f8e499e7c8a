// While a guest runs on a disk of its own, others reach its files through a link in the run's folder.
#pragma once

#include <string>

namespace hansa {

inline constexpr const char* live_link = "/live";

// The path that the job itself has for its work folder.
inline std::string work_folder_in_job(std::string folder) {
  const auto end = std::string(live_link) + "/work";
  if (folder.ends_with(end)) folder.replace(folder.size() - end.size(), end.size(), "/work");
  return folder;
}

}  // namespace hansa

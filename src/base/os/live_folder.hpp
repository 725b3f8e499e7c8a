// While a guest job runs on a disk image of its own, other processes reach its files by a link in the run's folder.
#pragma once

#include <string>

namespace hansa {

inline constexpr const char* live_link = "/live";

// Turns the outside path of a work folder, ".../live/work", into the path that the job sees, ".../work".
inline std::string work_folder_in_job(std::string folder) {
  const auto end = std::string(live_link) + "/work";
  if (folder.ends_with(end)) folder.replace(folder.size() - end.size(), end.size(), "/work");
  return folder;
}

}  // namespace hansa

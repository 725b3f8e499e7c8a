// A workspace is a data set that one job at a time has as its home, and may write (docs/users/workspaces.md).
#pragma once

#include <algorithm>
#include <string>
#include <string_view>
#include <vector>

#include "hansa/types/volume.hpp"

namespace hansa {

inline constexpr const char* workspaces_label = "hansa:workspaces";
// The prefix of a workspace's volume name. It cannot clash with a data set, whose name never has a colon.
inline constexpr std::string_view workspace_prefix = "workspace:";

// Where a job sees its workspace. The path is the same at every host, because installed programs record their paths.
inline constexpr const char* workspace_path = "/hansa-home";
inline constexpr const char* workspace_variable = "HANSA_WORKSPACE";
// Paths within a run's work folder. The empty workspace_cover is mounted over workspace_folder to hide it from the job.
inline constexpr const char* workspace_folder = ".hansa-workspace";
inline constexpr const char* workspace_files = ".hansa-workspace/home";
inline constexpr const char* workspace_cover = ".hansa-workspace/cover";

inline bool is_workspace(const Volume& volume) {
  return volume.kind == VolumeKind::dataset && volume.name.starts_with(workspace_prefix);
}

// The job's workspace, or null if it has none. The volume's hash is zero until it is this job's turn to use it.
inline const Volume* workspace_in(const std::vector<Volume>& volumes) {
  const auto found = std::ranges::find_if(volumes, is_workspace);
  return found == volumes.end() ? nullptr : &*found;
}

inline std::string workspace_name_in(const std::vector<Volume>& volumes) {
  const auto* volume = workspace_in(volumes);
  return volume == nullptr ? "" : volume->name.substr(workspace_prefix.size());
}

}  // namespace hansa

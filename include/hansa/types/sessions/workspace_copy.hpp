// A job may have the copy of a workspace's version as its home. The copy is never saved back: the files that the job
// changes in it are the job's results (docs/users/workspaces.md).
#pragma once

#include "hansa/types/sessions/workspace.hpp"

namespace hansa {

inline constexpr const char* workspace_copies_label = "hansa:workspace-copies";
inline constexpr std::string_view workspace_copy_prefix = "workspace-copy:";

inline bool is_workspace_copy(const Volume& volume) {
  return volume.kind == VolumeKind::dataset && volume.name.starts_with(workspace_copy_prefix);
}

// A host lays out a workspace and a copy in the same way, and shows both at the same path.
inline bool is_home_volume(const Volume& volume) {
  return is_workspace(volume) || is_workspace_copy(volume);
}

inline const Volume* home_volume_in(const std::vector<Volume>& volumes) {
  const auto found = std::ranges::find_if(volumes, is_home_volume);
  return found == volumes.end() ? nullptr : &*found;
}

inline std::string workspace_name_of(const Volume& home) {
  return home.name.substr(home.name.find(':') + 1);
}

// The name of the copied workspace. Empty if the job has no copy.
inline std::string copied_workspace_in(const std::vector<Volume>& volumes) {
  const auto found = std::ranges::find_if(volumes, is_workspace_copy);
  return found == volumes.end() ? "" : workspace_name_of(*found);
}

// The working directory of a job whose home is a workspace copy. `workdir` is relative to that home.
inline std::string start_in_copy(const std::string& workdir) {
  return workspace_path + (workdir.empty() ? "" : "/" + workdir);
}

}  // namespace hansa

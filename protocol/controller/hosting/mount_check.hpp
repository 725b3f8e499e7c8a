// Why this site could not mount a guest's files at the paths that the guest needs; nothing if it could.
#pragma once

#include <algorithm>
#include <optional>

#include "hansa/ports/backend.hpp"
#include "hansa/types/mount_path.hpp"
#include "hansa/types/utf8.hpp"

namespace hansa {

// Why the published system of a job's origin can't be mounted here. Its modules may be mounted anywhere, also in /usr,
// because they hide only files of that system, and none of the host's.
inline std::optional<Reason> why_system_is_not_mounted(const JobRequest& request, const BackendAbilities& abilities) {
  const auto& volumes = request.system->volumes;
  const bool has_image = std::ranges::count(request.volumes, VolumeKind::image, &Volume::kind) > 0;
  for (const auto& volume : volumes) {
    const bool is_root = &volume == &volumes.front();
    const bool fits =
        is_root ? volume.mount == "/" && !has_image : may_show_mount_at(volume.mount, true, abilities.site_folders);
    if (!fits || volume.kind != VolumeKind::environment)
      return Reason(ReasonCode::mount_refused, {{"path", shown_as_utf8(cut_to_bytes(volume.mount, 256))}});
  }
  return std::nullopt;
}

inline std::optional<Reason> why_not_mounted(const JobRequest& request, const BackendAbilities& abilities) {
  if (auto why = why_system_is_not_mounted(request, abilities)) return why;
  std::vector<std::string> paths;
  const auto& labels = request.wishes.host_labels;
  if (request.home->folder_travels() && std::count(labels.begin(), labels.end(), mounts_folder_label) > 0)
    paths.push_back(request.home->folder);
  for (const auto& volume : request.volumes) {
    if (volume.kind == VolumeKind::environment && !request.system->has(volume)) paths.push_back(volume.mount);
  }
  for (const auto& path : paths) {
    if (!may_mount_at(path, abilities.site_folders, abilities.shared_folders))
      return Reason(ReasonCode::mount_refused, {{"path", shown_as_utf8(cut_to_bytes(path, 256))}});
  }
  const bool in_image = std::ranges::count(request.volumes, VolumeKind::image, &Volume::kind) > 0;
  for (const auto& mount : request.home->mounts) {
    if (!may_show_mount_at(mount.path, in_image, abilities.site_folders, abilities.shared_folders))
      return Reason(ReasonCode::mount_refused, {{"path", shown_as_utf8(cut_to_bytes(mount.path, 256))}});
  }
  return std::nullopt;
}

}  // namespace hansa

#include "src/backends/shared/environment/user_mounts.hpp"

#include <algorithm>
#include <filesystem>
#include <sstream>

#include "hansa/types/mount_path.hpp"
#include "hansa/types/sessions/workspace_copy.hpp"
#include "src/files/files.hpp"
#include "src/files/mounts/mount_layout.hpp"
#include "src/files/mounts/open_at_home.hpp"
#include "src/files/paths.hpp"

namespace hansa {
namespace {

Error mount_not_placed(const std::string& path) {
  return refusal({ReasonCode::mount_refused, {{"path", staging::shown_path(path)}}});
}

class MountPlacement {
 public:
  explicit MountPlacement(const StartRun& command) : command_(command) {}

  bool show_dataset(const Mount& mount, const std::map<std::string, std::string>& declared) {
    const auto name = mount.dataset.substr(0, mount.dataset.find('@'));
    const auto own = volume_where([&](const Volume& v) { return v.kind == VolumeKind::dataset && v.name == name; });
    const bool is_asked_for = std::ranges::count(command_.request->wishes.datasets, name, &DatasetWish::name) > 0;
    if (!own && (!is_asked_for || !declared.contains(name))) return false;
    placed_[mount.path] = {own.value_or(PlacedMount::of_host), own ? "" : declared.at(name), mount.path};
    return true;
  }

  bool show(const Mount& mount) {
    const auto* root = staging::root_holding(roots_, mount.source);
    if (root == nullptr) return false;
    const auto& holder = root->mount;
    const auto volume = volume_where([&](const Volume& v) { return is_mount_volume(v) && v.mount == holder.path; });
    const auto source = staging::join_paths(holder.is_copied ? root->place : "", root->relative(mount.source));
    if (holder.is_copied == volume.has_value() || (!source.empty() && !staging::check_path(source, 4'096)))
      return false;
    placed_.try_emplace(mount.path, PlacedMount{volume.value_or(PlacedMount::in_work), source, mount.path,
                                                mount.writable && holder.writable && !volume});
    if (!volume && source.empty()) cover_copies_in(mount.path);
    return true;
  }

  // A mount whose source lies inside `outer` is transferred apart from it. This mounts it at its place in `outer`.
  bool show_roots_within(const Mount& outer) {
    return std::ranges::all_of(roots_, [&](const staging::FileRoot& root) {
      const auto& source = root.mount.source;
      if (source.size() <= outer.source.size() || !path_is_within(source, outer.source)) return true;
      return show({.source = source,
                   .path = outer.path + source.substr(outer.source.size()),
                   .writable = outer.writable || outer.is_own_path});
    });
  }

  void cover_copies_in(const std::string& folder) {
    const auto path = staging::join_paths(folder, staging::mounts_folder);
    if (command_.request->home->copies_mounts()) placed_[path] = {.source = staging::mounts_cover, .path = path};
  }

  std::vector<PlacedMount> all_beside(const std::string& folder) const {
    std::vector<PlacedMount> mounts;
    for (const auto& [path, each] : placed_) {
      if (path != folder || each.volume != PlacedMount::in_work || !each.source.empty()) mounts.push_back(each);
    }
    return mounts;
  }

 private:
  std::optional<int> volume_where(const auto& fits) const {
    const auto found = std::ranges::find_if(command_.volumes, fits, &StagedVolume::volume);
    if (found == command_.volumes.end()) return std::nullopt;
    return static_cast<int>(found - command_.volumes.begin());
  }

  const StartRun& command_;
  const std::vector<staging::FileRoot> roots_ = staging::roots_of(*command_.request->home);
  std::map<std::string, PlacedMount> placed_;
};

// A path in a folder that the job sees anyway needs no mount: the symbolic links there already lead to the source.
bool lies_in_shown_folder(const Mount& mount, const JobHome& home) {
  return (home.has_folder() && path_is_within(mount.path, home.users_home)) ||
         staging::source_shown_at(home, staging::parent_of(mount.path)).has_value();
}

bool is_open_at_home(const Mount& mount, const JobPayload& payload) {
  const auto found = payload.environment.find(staging::open_at_home_variable);
  if (!mount.is_own_path || found == payload.environment.end()) return false;
  std::istringstream lines(found->second);
  for (std::string path; std::getline(lines, path);) {
    if (path_is_within(mount.source, path)) return true;
  }
  return false;
}

}  // namespace

Result<std::vector<PlacedMount>> place_mounts(const StartRun& command,
                                              const std::map<std::string, std::string>& datasets,
                                              const std::string& folder) {
  const auto& home = *command.request->home;
  if (home.mounts.empty()) return std::vector<PlacedMount>();
  if (home.mounts.size() > mounts_per_job_max) return mount_not_placed(home.mounts.back().path);
  MountPlacement placement(command);
  for (const auto& mount : home.mounts) {
    const bool is_shown = mount.dataset.empty() ? placement.show(mount) : placement.show_dataset(mount, datasets);
    if (!is_shown) return mount_not_placed(mount.path);
  }
  auto shown = home.mounts;
  if (home.folder_travels()) shown.push_back({.source = home.folder, .path = folder, .writable = true});
  for (const auto& mount : shown) {
    if (!placement.show_roots_within(mount)) return mount_not_placed(mount.path);
  }
  placement.cover_copies_in(folder);
  auto placed = placement.all_beside(folder);
  for (const auto& each : placed) {
    if (!may_show_mount_at(each.path, /*in_image=*/true)) return mount_not_placed(each.path);
  }
  return placed;
}

// The workspace's files lie in the work folder. A second mount hides them there, so that `rm -r` can't delete them.
std::vector<PlacedMount> place_workspace(const StartRun& command, const std::string& folder) {
  if (home_volume_in(command.request->volumes) == nullptr) return {};
  return {{.source = workspace_files, .path = workspace_path, .writable = true},
          {.source = workspace_cover, .path = staging::join_paths(folder, workspace_folder)}};
}

Result<Bind> bind_for(const PlacedMount& placed, const StartRun& command, const std::string& work_folder) {
  const auto kind = placed.writable ? Bind::writable : Bind::read_only;
  if (placed.volume == PlacedMount::of_host) return Bind{kind, placed.source, placed.path};
  std::filesystem::path source = placed.volume == PlacedMount::in_work
                                     ? work_folder
                                     : command.volumes[static_cast<std::size_t>(placed.volume)].folder;
  for (const auto& name : std::filesystem::path(placed.source)) {
    std::error_code error;
    if (std::filesystem::is_symlink(source /= name, error)) return mount_not_placed(placed.path);
  }
  return Bind{kind, source, placed.path};
}

std::vector<Bind> binds_at_home(const JobHome& home, const JobPayload& payload, bool in_image) {
  std::vector<Bind> binds;
  for (const auto& mount : home.mounts) {
    if (mount.source.empty()) continue;
    const auto kind = mount.writable || is_open_at_home(mount, payload) ? Bind::writable : Bind::read_only;
    if (mount.is_own_path && may_show_mount_at(mount.source, in_image))
      binds.push_back({kind, mount.source, mount.source});
    if (!mount.is_own_path || (in_image && mount.path != mount.source && !lies_in_shown_folder(mount, home)))
      binds.push_back({kind, mount.source, mount.path});
  }
  const auto changes_nothing = [](const Bind& each) { return each.kind == Bind::writable && each.source == each.path; };
  if (!in_image && std::ranges::all_of(binds, changes_nothing)) return {};
  if (home.has_folder()) binds.push_back({Bind::writable, home.folder, home.folder});
  return binds;
}

std::string users_home_of(const StartRun& command, const JobPayload& payload) {
  if (const auto& home = command.request->home->users_home; !home.empty()) return home;
  return payload.environment.contains("HOME") ? payload.environment.at("HOME") : "";
}

}  // namespace hansa

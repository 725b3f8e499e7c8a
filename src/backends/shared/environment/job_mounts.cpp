#include "src/backends/shared/environment/job_mounts.hpp"

#include <algorithm>
#include <cstring>
#include <filesystem>
#include <sstream>

#include "hansa/types/mount_path.hpp"
#include "hansa/types/sessions/workspace_copy.hpp"
#include "hansa/types/site_abilities.hpp"
#include "src/backends/shared/environment/dataset_path.hpp"
#include "src/backends/shared/environment/image_entrypoint.hpp"
#include "src/backends/shared/environment/shown_names.hpp"
#include "src/backends/shared/environment/site_software.hpp"
#include "src/backends/shared/environment/user_mounts.hpp"
#include "src/backends/shared/mount_settings.hpp"
#include "src/backends/shared/sandbox.hpp"
#include "src/base/os/open_volume.hpp"
#include "src/node/run/search_paths.hpp"

namespace hansa {
namespace {

EnvironmentMap variables_of_image(const std::string& folder) {
  EnvironmentMap variables{{"PATH", std::string(default_path)}};
  std::istringstream entries(read_file_at(open_folder(folder).get(), "environment").value_or(""));
  for (std::string entry; std::getline(entries, entry, '\0');) {
    const auto equals = entry.find('=');
    if (equals != std::string::npos && !entry.starts_with("HOME=") && !entry.starts_with("HANSA_"))
      variables[entry.substr(0, equals)] = entry.substr(equals + 1);
  }
  return variables;
}

// The name comes from another site, and becomes the first field of a line in the job's /etc/passwd.
bool may_name_guest(const std::string& name) {
  const auto is_plain = [](unsigned char c) { return c > ' ' && c != ':' && c != '/'; };
  return name != "root" && name.find_first_not_of("#+-") == 0 && std::ranges::all_of(name, is_plain);
}

class MountChoice {
 public:
  MountChoice(const BackendSettings& settings, const StartRun& command, const JobPayload& payload, RunSpec& spec,
              JobPlace& place)
      : settings_(settings), command_(command), payload_(payload), spec_(spec), place_(place) {}

  Status make() {
    if (auto added = add_system(); !added) return added;
    for (const auto& staged : command_.volumes) {
      if (auto added = add_volume(staged); !added) return added;
    }
    const auto& folder = command_.request->home->folder;
    if (depends_on_path() && command_.origin != settings_.site && !(can_mount() && is_free(folder)))
      return refusal({ReasonCode::mount_refused, {{"path", folder}}});
    if (takes_own_path() || takes_lasting_path()) {
      place_.work_folder = takes_own_path() ? folder : handed_on_folder;
      bring({Bind::writable, spec_.work_folder, place_.work_folder});
    }
    if (auto added = add_users_mounts(); !added) return added;
    if (auto added = add_workspace(); !added) return added;
    if (!has_mounts()) return success();
    show_datasets_at_fixed_paths();
    mounts_.user = place_.account.user;
    if (keeps_users_name()) place_.account.user = shown_user(command_, payload_);
    const bool in_place = !spec_.submit_folder.empty();
    mounts_.start =
        in_place ? spec_.submit_folder : place_.work_folder + spec_.start_folder.substr(spec_.work_folder.size());
    mounts_.commands = settings_.commands_folder;
    if (!own_.has_private_view && mounts_.image.empty() && !is_sandboxed(settings_, command_))
      mounts_.of_host.push_back({Bind::empty, "", settings_.state_folder + "/cache"});
    return success();
  }

 private:
  // An empty tmp_folder means that the job's user can't reach the run's folder, so nothing can be mounted from it.
  bool can_mount() const { return !place_.tmp_folder.empty() && (own_.mounts_folders || !mounts_.image.empty()); }
  bool is_free(const std::string& path) const { return may_mount_at(path, own_.site_folders, own_.shared_folders); }

  // A data set needs a read-only mount only if the job runs as the daemon's user. File modes protect it from others.
  bool has_mounts() const {
    const bool guards_datasets =
        !mounts_.of_host.empty() && !own_.has_private_view && !spec_.switch_user && can_mount();
    return is_sandboxed(settings_, command_) || guards_datasets || !mounts_.image.empty() || !mounts_.brought.empty();
  }

  // For USER and LOGNAME. With another name in /scratch/$USER, the job would miss a file that its own site lacks too.
  bool keeps_users_name() const {
    const auto& request = *command_.request;
    return request.home->misses->are_checked && own_.lists_misses && is_sandboxed(settings_, command_) &&
           may_name_guest(shown_user(command_, payload_));
  }

  bool depends_on_path() const {
    const auto& labels = command_.request->wishes.host_labels;
    return command_.request->home->folder_travels() &&
           std::count(labels.begin(), labels.end(), mounts_folder_label) > 0;
  }

  // Whether to mount the job's folder at a fixed path although the job did not ask. Yes if it has mounts anyway, or is
  // a guest that may resume in another run: its checkpoints may hold absolute paths, and each run's folder differs.
  bool is_worth_a_mount() const {
    const bool continues = command_.request->reclaimable.wished || payload_.passed_through.hands_on;
    return own_.has_private_view || has_mounts() || (continues && command_.is_guest_at(settings_.site));
  }

  // Whether to mount the job's files at the path they were submitted from. Not if a shared file system has that path.
  bool takes_own_path() const {
    const auto& home = *command_.request->home;
    const auto holds_folder = [&](const std::string& path) { return path_is_within(home.folder, path); };
    if (!spec_.submit_folder.empty() || !home.folder_travels() || !can_mount() || !is_free(home.folder) ||
        (home.mounts.empty() && std::ranges::any_of(settings_.shared_paths, holds_folder)))
      return false;
    if (depends_on_path() || !home.mounts.empty()) return true;
    const auto is_covered = [&](const std::string& path) { return path_is_within(path, home.folder); };
    return is_worth_a_mount() && std::ranges::none_of(own_.guest_folders, is_covered);
  }

  bool takes_lasting_path() const {
    return payload_.passed_through.hands_on && spec_.submit_folder.empty() && can_mount() &&
           is_free(handed_on_folder) && is_worth_a_mount();
  }

  std::string users_home() const { return users_home_of(command_, payload_); }

  void bring(const Bind& folder) {
    mounts_.brought.push_back(folder);
    if (auto link = link_from_home(users_home(), folder.path)) mounts_.home_links.push_back(std::move(*link));
  }

  void show(Bind::Kind kind, const std::string& path) {
    if (path.size() > 1 && path.starts_with('/')) mounts_.of_host.push_back({kind, path, path});
  }

  Status open_to_job(const StagedVolume& staged) const {
    errno = ENOENT;
    if (staged.folder.empty() ||
        (spec_.switch_user && !own_.has_private_view && !open_volume_to(staged.folder, spec_.uid)))
      return refusal({ReasonCode::own_files_not_opened, {{"error", std::strerror(errno)}}});
    return success();
  }

  // The system of the job's own site is like a read-only image, but the job keeps its variables.
  Status add_system() {
    const auto& system = *command_.request->system;
    for (const auto& staged : command_.volumes) {
      if (!system.has(staged.volume)) continue;
      if (auto opened = open_to_job(staged); !opened) return opened;
      const auto& path = staged.volume.mount;
      if (!can_mount() || (path != "/" && !may_show_mount_at(path, true, own_.site_folders)))
        return refusal({ReasonCode::mount_refused, {{"path", path}}});
      path == "/" ? void(mounts_.image = staged.folder) : bring({Bind::read_only, staged.folder, path});
    }
    if (mounts_.image.empty()) return success();
    mounts_.is_system = true;
    // Programs build paths such as /scratch/$USER. With another name they would seek files that no site has.
    if (may_name_guest(shown_user(command_, payload_))) place_.account.user = shown_user(command_, payload_);
    mounts_.cpu_level = system.cpu_level;
    spec_.preparation = preparation_in_system(system, payload_.script);
    show_folders_of_site();
    add_drivers();
    return success();
  }

  Status add_volume(const StagedVolume& staged) {
    const auto& volume = staged.volume;
    if (is_home_volume(volume) || command_.request->system->has(volume)) return success();
    if (auto opened = open_to_job(staged); !opened) return opened;
    if (volume.kind == VolumeKind::image) return add_image(staged.folder);
    if (is_mount_volume(volume)) return success();
    if (volume.kind == VolumeKind::dataset) {
      show(Bind::read_only, staged.folder);
      return success();
    }
    if (!can_mount() || !is_free(volume.mount)) return refusal({ReasonCode::mount_refused, {{"path", volume.mount}}});
    const auto file = staged.folder + "/" + single_file_name;
    std::error_code error;
    const bool is_file = std::filesystem::is_regular_file(std::filesystem::symlink_status(file, error));
    bring({Bind::read_only, is_file ? file : staged.folder, volume.mount});
    return success();
  }

  // A data set that the operator declares keeps the operator's path in its variable, because local scripts know it.
  void show_datasets_at_fixed_paths() {
    const auto is_in_the_way = [](const Bind& each) { return path_is_within(each.path, datasets_path); };
    if (!can_mount() || !is_free(datasets_path) || std::ranges::any_of(mounts_.brought, is_in_the_way)) return;
    for (const auto& [volume, folder] : command_.volumes) {
      const auto path = path_of_dataset(volume.name);
      if (volume.kind != VolumeKind::dataset || !path) continue;
      mounts_.of_host.push_back({Bind::read_only, folder, *path});
      place_.moved_datasets[volume.name] = *path;
    }
    for (const auto& wish : command_.request->wishes.datasets) {
      const auto path = path_of_dataset(wish.name);
      if (path && settings_.datasets.contains(wish.name))
        mounts_.of_host.push_back({Bind::read_only, settings_.datasets.at(wish.name), *path});
    }
  }

  Status add_users_mounts() {
    const auto& home = *command_.request->home;
    if (home.mounts.empty()) return success();
    const bool in_image = !mounts_.image.empty();
    const bool has_own_files = command_.origin == settings_.site && home.runs_as_account && home.sees_users_files();
    for (const auto& mount : home.mounts) {
      if (has_own_files && mount.is_own_path) continue;
      if (!can_mount() || !may_show_mount_at(mount.path, in_image, own_.site_folders, own_.shared_folders))
        return refusal({ReasonCode::mount_refused, {{"path", mount.path}}});
    }
    if (!has_own_files) return add_placed_mounts(command_);
    if (!can_mount()) return success();
    for (const auto& each : binds_at_home(home, payload_, in_image)) bring(each);
    auto rest = command_;
    std::erase_if(rest.request.edit().home.edit().mounts, [](const Mount& mount) { return mount.dataset.empty(); });
    return add_placed_mounts(rest);
  }

  Status add_placed_mounts(const StartRun& command) {
    const auto placed = place_mounts(command, settings_.datasets, place_.work_folder);
    return placed ? bring_all(*placed) : placed.error();
  }

  Status add_workspace() {
    const auto placed = place_workspace(command_, place_.work_folder);
    if (placed.empty() || can_mount()) return bring_all(placed);
    return refusal({ReasonCode::mount_refused, {{"path", workspace_path}}});
  }

  Status bring_all(const std::vector<PlacedMount>& placed) {
    for (const auto& each : placed) {
      const auto found = bind_for(each, command_, spec_.work_folder);
      if (!found) return found.error();
      bring(*found);
    }
    return success();
  }

  Status add_image(const std::string& folder) {
    if (own_.runtime_found.empty() || place_.tmp_folder.empty()) return refusal(ReasonCode::images_not_run);
    mounts_.image = folder + "/rootfs";
    mounts_.runtime = own_.runtime_found;
    mounts_.has_layer = own_.has_layers && !spec_.launch.keeps_image;
    // A job in a copy of a machine's files runs that machine's setup line, which may install system packages.
    const bool sets_up_copy = spec_.launch.setup && !copied_workspace_in(command_.request->volumes).empty();
    if ((payload_.passed_through.prefers_root || sets_up_copy) && own_.installs_packages)
      spec_.launch.is_root_inside = true;
    if (spec_.launch.runs_entrypoint)
      mounts_.entrypoint = entrypoint_in(read_file_at(open_folder(folder).get(), "config.json").value_or(""));
    place_.of_image = variables_of_image(folder);
    spec_.preparation.clear();  // that script prepares the host's software, which an image does not see
    show_folders_in_image();
    add_drivers();
    return success();
  }

  void show_folders_of_site() {
    for (const auto& path : settings_.shared_paths) show(Bind::writable, path);
    for (const auto& path : own_.guest_folders) show(Bind::writable, path);
    for (const auto& wish : command_.request->wishes.datasets) {
      if (settings_.datasets.contains(wish.name)) show(Bind::read_only, settings_.datasets.at(wish.name));
    }
  }

  void show_folders_in_image() {
    show_folders_of_site();
    const auto home = users_home().empty() ? place_.home_folder : users_home();
    if (spec_.submit_folder.empty() || is_system_path(home) || payload_.passed_through.hides_home) {
      place_.of_image["HOME"] = spec_.tmp_folder + "/home";
    } else {
      show(Bind::writable, home);
    }
    show(Bind::writable, spec_.submit_folder);
  }

  void add_drivers() {
    const auto& pool = command_.allocation.pool;
    for (const auto& path : values_for_pool(own_.image_paths, pool, settings_.pools))
      mounts_.drivers.push_back({path_is_within(path, "/dev") ? Bind::writable : Bind::read_only, path, path});
  }

  const BackendSettings& settings_;
  const StartRun& command_;
  const JobPayload& payload_;
  RunSpec& spec_;
  JobPlace& place_;
  const MountSettings& own_ = settings_.own.of<MountSettings>();
  RunMounts& mounts_ = spec_.mounts;
};

}  // namespace

std::optional<Bind> link_from_home(const std::string& home, const std::string& path) {
  if (home.size() <= 1 || path == home || !path_is_within(path, home) || path.ends_with(workspace_folder))
    return std::nullopt;
  return Bind{Bind::link, std::string(home_link_mark) + path.substr(1), path.substr(home.size())};
}

Status choose_mounts(const BackendSettings& settings, const StartRun& command, const JobPayload& payload, RunSpec& spec,
                     JobPlace& place) {
  return MountChoice(settings, command, payload, spec, place).make();
}

}  // namespace hansa

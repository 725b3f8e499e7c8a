#include "src/backends/shared/run_miss_list.hpp"

#include <fcntl.h>
#include <sys/stat.h>

#include <algorithm>
#include <array>
#include <filesystem>
#include <set>

#include "hansa/types/mount_path.hpp"
#include "src/backends/shared/environment/user_mounts.hpp"
#include "src/backends/shared/mount_settings.hpp"
#include "src/backends/shared/sandbox.hpp"
#include "src/base/os/miss_list.hpp"
#include "src/files/mounts/mount_layout.hpp"
#include "src/node/run/start_claim.hpp"

namespace hansa {
namespace {

// Every machine has these folders, and programs look into them at each start: Ruby into /var/lib, Snakemake into /opt.
// Only a name inside one of them tells whether a job lacks something.
constexpr std::array folders_of_every_machine{"/home", "/media", "/mnt", "/opt", "/srv", "/var/lib"};

// Each folder below the user's home is shown twice, because a job may reach it by $HOME or by its real path.
class ShownFolders {
 public:
  ShownFolders(const MountSettings& site, std::string users_home) : site_(site), users_home_(std::move(users_home)) {}

  // The name comes from another site. One that is no plain path, or that lies among the host's own files, is dropped.
  void add_wanted(const std::string& name) {
    const auto path = name.starts_with("~/") ? users_home_ + name.substr(1) : name;
    if (may_show_mount_at(path, false, site_.site_folders)) add(path);
  }

  void add_parent_of(const std::string& path) { add(path.substr(0, path.rfind('/'))); }

  void add(const std::string& path) {
    if (!path.empty()) folders_.insert(path);
    if (users_home_.size() > 1 && path.starts_with(users_home_ + "/"))
      folders_.insert("~" + path.substr(users_home_.size()));
  }

  std::vector<std::string> all() const { return {folders_.begin(), folders_.end()}; }

 private:
  const MountSettings& site_;
  const std::string users_home_;
  std::set<std::string> folders_;
};

// The parents of environments and modules are left out. Tools such as `module` and pyenv list them to see all versions,
// but the job needs only those that were sent.
std::vector<std::string> folders_to_show(const BackendSettings& settings, const StartRun& command,
                                         const JobPayload& payload, const RunSpec& spec) {
  const auto users_home = users_home_of(command, payload);
  const auto& variables = payload.environment;
  const auto module_path = ":" + (variables.contains("MODULEPATH") ? variables.at("MODULEPATH") : "") + ":";
  const auto holds_software = [&](const std::string& name) {
    const auto folder = name.starts_with("~/") ? users_home + name.substr(1) : name;
    for (std::filesystem::path above = folder; above.has_relative_path(); above = above.parent_path()) {
      if (module_path.contains(":" + above.native() + ":")) return true;
    }
    return std::ranges::any_of(command.volumes, [&](const StagedVolume& staged) {
      return staged.volume.kind == VolumeKind::environment && path_is_within(staged.volume.mount, folder);
    });
  };
  ShownFolders shown(settings.own.of<MountSettings>(), users_home);
  shown.add_wanted(users_home);
  for (const auto* folder : folders_of_every_machine) {
    if (!holds_software(folder)) shown.add(folder);
  }
  const auto& wanted = command.request->home->misses->shown_folders;
  for (std::size_t at = 0; at < std::min(wanted.size(), MissRules::shown_folders_max); ++at) {
    if (!holds_software(wanted[at])) shown.add_wanted(wanted[at]);
  }
  for (const auto& mount : spec.mounts.brought) {
    if (!holds_software(mount.path)) shown.add_parent_of(mount.path);
  }
  return shown.all();
}

}  // namespace

void ask_for_miss_list(const BackendSettings& settings, const StartRun& command, const JobPayload& payload,
                       RunSpec& spec) {
  const auto& home = *command.request->home;
  const bool has_image = !spec.mounts.image.empty() && !spec.mounts.is_system;
  if (!home.misses->are_checked || !settings.own.of<MountSettings>().lists_misses || has_image ||
      !is_sandboxed(settings, command))
    return;
  spec.misses = {.are_listed = true, .shown = folders_to_show(settings, command, payload, spec)};
  for (const auto& root : staging::roots_of(home)) {
    if (root.mount.is_copied && !root.place.empty())
      spec.misses.copied.push_back({.source = "./" + root.place, .path = root.folder()});
  }
  // Git stops its search for .git at the edge of a mount, and would not miss a repository above the job's folder.
  spec.set_variable("GIT_DISCOVERY_ACROSS_FILESYSTEM", "1");
}

bool has_misses_of_trial(int control_folder) {
  const auto list = read_file_at(control_folder, miss_list_file, small_file_bytes_max).value_or("");
  const auto has = [&](const char* path) { return list.find(miss_record(MissKind::sought, path)) != list.npos; };
  return has("/.hansa-trial") && has("~/.hansa-trial");
}

// If the disk refuses the record, the size still counts it. The origin then fails to read the list to its end.
std::uint64_t close_miss_list(int control_folder, const RunStatus& status) {
  const auto list = open_patiently(
      [&] { return ::openat(control_folder, miss_list_file, O_RDWR | O_APPEND | O_NOFOLLOW | O_CLOEXEC); });
  struct stat facts {};
  if (!list.valid() || ::fstat(list.get(), &facts) != 0) return 0;
  const auto size = static_cast<std::uint64_t>(facts.st_size);
  if (const auto claim = read_claim(control_folder); status.has_all_misses || !claim || claim->by_host) return size;
  // A record that was cut short is ended first, so that the `broken` record stands by itself.
  const auto broken = miss_record(MissKind::broken, "");
  std::string tail(std::min<std::uint64_t>(size, broken.size() + 1), '?');
  if (::pread(list.get(), tail.data(), tail.size(), facts.st_size - std::ssize(tail)) < 0) tail.clear();
  if (tail == broken || tail == '\0' + broken) return size;
  const auto ending = size == 0 || tail.ends_with('\0') ? broken : '\0' + broken;
  write_all(list.get(), ending);
  return size + ending.size();
}

}  // namespace hansa

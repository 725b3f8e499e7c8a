#include "src/node/shim/misses/miss_overlays.hpp"

#include <fcntl.h>
#include <sys/fsuid.h>
#include <sys/mount.h>
#include <sys/stat.h>

#include <filesystem>

#include "hansa/types/mount_path.hpp"

namespace hansa {
namespace {

// Options name layers through /proc, since a comma or a colon in a path would end the option.
std::string as_option(const Fd& folder) {
  return "/proc/self/fd/" + std::to_string(folder.get());
}

bool mount_small_tmpfs(const std::string& folder) {
  return ::mount("none", folder.c_str(), "tmpfs", MS_NOSUID | MS_NODEV, "mode=0755") == 0;
}

class MissOverlays {
 public:
  MissOverlays(const RunSpec& spec, const MissLayer& misses) : spec_(spec), misses_(misses) {}

  // The job sees its temporary folder, and a `du` there must not walk these layers. So one tmpfs covers the work folder
  // of the home's overlay. A second holds the mount points, and is unbindable so that it stays out of the job's root.
  bool prepare() {
    if (::mkdir(own_.c_str(), 0755) != 0 || ::mkdir((own_ + "/work").c_str(), 0700) != 0) return false;
    work_ = open_folder(own_ + "/work");
    return mount_small_tmpfs(own_) && ::mkdir(points_.c_str(), 0755) == 0 && mount_small_tmpfs(points_) &&
           ::mount(nullptr, points_.c_str(), nullptr, MS_UNBINDABLE, nullptr) == 0;
  }

  // Without `volatile`, the job's end would sync the host's whole disk. `redirect_dir` needs root.
  bool cover_home() {
    if (spec_.home_folder.empty()) return true;
    const HigherLayers layers{.kind = HigherLayers::home, .top = "~", .upper = open_folder(spec_.home_folder)};
    const auto options = ",upperdir=" + as_option(layers.upper) + ",workdir=" + as_option(work_) + ",volatile," +
                         (::geteuid() == 0 ? "redirect_dir=on,index=off,metacopy=off" : "userxattr");
    return mount_overlay_at(spec_.home_folder, layers, options);
  }

  // With the host's software, misses in the host's system folders don't count, even where MountTree has rebuilt one.
  bool cover(Bind& mount, const std::string& scratch) {
    std::error_code error;
    if (mount.kind != Bind::read_only || !std::filesystem::is_directory(mount.source, error)) return true;
    if (path_is_within(mount.source, system_)) return cover_part_of_system(mount);
    const bool is_of_host = system_.empty() && mount.path != "/" && is_system_path(mount.path);
    if (is_of_host || !path_is_within(mount.source, scratch)) return true;
    const HigherLayers layers{.top = mount.path == "/" ? "" : mount.path, .fixed = open_folder(mount.source)};
    mount.source = new_point();
    return mount_overlay_at(mount.source, layers, "");
  }

 private:
  // One overlay serves all the mounts that show a part of the system.
  bool cover_part_of_system(Bind& mount) {
    if (system_overlay_.empty()) {
      system_overlay_ = new_point();
      const HigherLayers layers{.kind = HigherLayers::system, .fixed = open_folder(system_)};
      if (!mount_overlay_at(system_overlay_, layers, "")) return false;
    }
    mount.source.replace(0, system_.size(), system_overlay_);
    return true;
  }

  std::string new_point() {
    auto point = points_ + "/" + std::to_string(++point_count_);
    ::mkdir(point.c_str(), 0755);
    return point;
  }

  // xino gives all files of the overlay one device number, as they had without it.
  bool mount_overlay_at(const std::string& path, const HigherLayers& layers, const std::string& further_options) {
    const auto point = new_point();
    if (!misses_.mount(layers, point)) return false;
    const Fd lowest(::open(point.c_str(), O_PATH | O_CLOEXEC));
    const auto options = "xino=on,lowerdir=" + (layers.fixed.valid() ? as_option(layers.fixed) + ":" : "") +
                         as_option(lowest) + further_options;
    return ::mount("overlay", path.c_str(), "overlay", MS_NOSUID | MS_NODEV, options.c_str()) == 0;
  }

  static std::string real_path_of_system(const RunSpec& spec) {
    std::error_code error;
    return spec.mounts.is_system ? std::filesystem::canonical(spec.mounts.image, error).string() : "";
  }

  const RunSpec& spec_;
  const MissLayer& misses_;
  const std::string own_ = spec_.tmp_folder + "/.mounts/misses";
  const std::string points_ = own_ + "/layers";
  const std::string system_ = real_path_of_system(spec_);
  std::string system_overlay_;
  Fd work_;
  int point_count_ = 0;
};

}  // namespace

// A root wrapper has taken the job's user for file access. It needs its own rights here: /dev/fuse may be root's alone,
// and an overlay keeps its work folder with the rights of the process that mounted it.
bool lay_over_miss_layers(const RunSpec& spec, const MissLayer& misses, const std::string& scratch,
                          std::vector<Bind>& mounts) {
  const auto user = static_cast<uid_t>(::setfsuid(::geteuid()));
  std::error_code error;
  const std::string real_scratch = std::filesystem::canonical(scratch, error);
  MissOverlays overlays(spec, misses);
  bool is_done = overlays.prepare() && overlays.cover_home();
  for (auto& mount : mounts)
    is_done = is_done && overlays.cover(mount, path_is_within(mount.source, scratch) ? scratch : real_scratch);
  ::setfsuid(user);
  return is_done;
}

void remove_whiteouts_from_home(const RunSpec& spec) {
  if (!spec.misses.are_listed || spec.home_folder.empty()) return;
  constexpr auto options = std::filesystem::directory_options::skip_permission_denied;
  std::error_code error;
  for (std::filesystem::recursive_directory_iterator entry(spec.home_folder, options, error), end;
       !error && entry != end; entry.increment(error)) {
    if (std::error_code gone; !entry->is_symlink(gone) && entry->is_character_file(gone))
      ::unlink(entry->path().c_str());
  }
}

}  // namespace hansa

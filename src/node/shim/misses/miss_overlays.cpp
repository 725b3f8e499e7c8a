#include "src/node/shim/misses/miss_overlays.hpp"

#include <fcntl.h>
#include <sys/fsuid.h>
#include <sys/mount.h>
#include <sys/stat.h>

#include <filesystem>

#include "hansa/types/mount_path.hpp"
#include "src/node/shim/namespaces.hpp"

namespace hansa {
namespace {

// Options name layers through /proc, since a comma or a colon in a path would end the option.
std::string as_option(const Fd& folder) {
  return "/proc/self/fd/" + std::to_string(folder.get());
}

bool mount_plain_tmpfs(const std::string& folder) {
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
    return mount_plain_tmpfs(own_) && ::mkdir(points_.c_str(), 0755) == 0 && mount_plain_tmpfs(points_) &&
           ::mount(nullptr, points_.c_str(), nullptr, MS_UNBINDABLE, nullptr) == 0;
  }

  // NFS, Lustre and a container's overlay can't be an upper layer. A cluster's nodes may see the run's folder on one of
  // them although the daemon's machine does not, so only trying tells.
  bool cover_home() {
    return spec_.home_folder.empty() || mount_home(HigherLayers::home, spec_.home_folder, work_) ||
           cover_home_in_memory();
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
  // Without `volatile`, the job's end would sync the host's whole disk. `redirect_dir` needs root.
  bool mount_home(HigherLayers::Kind kind, const std::string& upper, const Fd& work) {
    const HigherLayers layers{.kind = kind, .top = "~", .upper = open_folder(upper)};
    const auto options = ",upperdir=" + as_option(layers.upper) + ",workdir=" + as_option(work) + ",volatile," +
                         (::geteuid() == 0 ? "redirect_dir=on,index=off,metacopy=off" : "userxattr");
    return mount_overlay_at(spec_.home_folder, layers, options);
  }

  // The layers need a tmpfs of their own, because an overlay refuses an unbindable one.
  bool cover_home_in_memory() {
    const auto memory = new_point();
    const auto upper = memory + "/home";
    const auto cache = spec_.home_folder + cache_in_home;
    if (!mount_plain_tmpfs(memory) || ::mkdir((memory + "/work").c_str(), 0700) != 0) return false;
    if (!make_jobs_folder(upper) || !make_jobs_folder(upper + cache_in_home) || !make_jobs_folder(cache)) return false;
    const Fd cache_on_disk = open_folder(cache);
    return mount_home(HigherLayers::home_in_memory, upper, open_folder(memory + "/work")) &&
           ::mount(as_option(cache_on_disk).c_str(), cache.c_str(), nullptr, MS_BIND, nullptr) == 0;
  }

  bool make_jobs_folder(const std::string& path) const {
    return ::mkdir(path.c_str(), 0700) == 0 &&
           (!spec_.switch_user || ::lchown(path.c_str(), spec_.uid, spec_.gid) == 0);
  }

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

bool user_can_mount_miss_layers() {
  const auto steps = [] {
    const Fd device(::open("/dev/fuse", O_RDWR | O_CLOEXEC));
    if (!device.valid() || ::mount(nullptr, "/", nullptr, MS_REC | MS_SLAVE, nullptr) != 0 ||
        !mount_plain_tmpfs("/proc/sys") || ::chdir("/proc/sys") != 0)
      return false;
    for (const auto* name : {"lower", "upper", "work"}) ::mkdir(name, 0700);
    return ::mount("overlay", "lower", "overlay", 0, "lowerdir=lower,upperdir=upper,workdir=work,userxattr") == 0 &&
           mount_fuse(device, "work");
  };
  const auto step_that_failed = [&] { return steps() ? std::nullopt : std::optional(ReasonCode::isolation_failed); };
  return try_in_namespaces(CLONE_NEWNS, step_that_failed).empty();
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

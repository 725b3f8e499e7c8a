#include "src/node/shim/root/private_view.hpp"

#include <fcntl.h>
#include <sched.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstdio>
#include <filesystem>
#include <tuple>

#include "hansa/types/mount_path.hpp"
#include "src/node/shim/namespaces.hpp"

namespace hansa {
namespace {

constexpr unsigned long tame = MS_NOSUID | MS_NODEV;

// Without a trailing slash and without "..", symlinks followed: as the kernel has it. Empty when it is not there.
std::string real(const std::string& path) {
  std::error_code error;
  const auto found = std::filesystem::canonical(path, error);
  return error ? std::string() : found.string();
}

// "a/b/c" below "a": "a/b", and "a/b/c" too when it is a folder itself.
std::vector<std::string> folders_between(const std::string& cover, const std::string& path, bool folder) {
  std::vector<std::string> between;
  for (auto slash = path.find('/', cover.size() + 1); slash != path.npos; slash = path.find('/', slash + 1))
    between.push_back(path.substr(0, slash));
  if (folder) between.push_back(path);
  return between;
}

bool is_cover(const ViewLayer& layer) {
  return layer.kind < ViewLayer::shown;
}

bool bind_path(const char* source, const std::string& path) {
  return ::mount(source, path.c_str(), nullptr, MS_BIND | MS_REC, nullptr) == 0;
}

bool bind_descriptor(int source, const std::string& path) {
  std::array<char, 32> name{};
  std::snprintf(name.data(), name.size(), "/proc/self/fd/%d", source);
  return bind_path(name.data(), path);
}

bool mount_tmpfs(const std::string& path, const char* options) {
  return ::mount("none", path.c_str(), "tmpfs", tame, options) == 0;
}

// The machine's /dev/mqueue would go on showing the machine's queues.
bool enter_own_ipc() {
  return ::unshare(CLONE_NEWIPC) == 0 &&
         (::mount("mqueue", "/dev/mqueue", "mqueue", tame, nullptr) == 0 || errno == ENOENT);
}

bool complete_devices() {
  constexpr std::pair<const char*, const char*> links[] = {{"pts/ptmx", "/dev/ptmx"},
                                                           {"/proc/self/fd", "/dev/fd"},
                                                           {"/proc/self/fd/0", "/dev/stdin"},
                                                           {"/proc/self/fd/1", "/dev/stdout"},
                                                           {"/proc/self/fd/2", "/dev/stderr"}};
  for (const auto& [target, path] : links) {
    if (::symlink(target, path) != 0 && errno != EEXIST) return false;
  }
  ::mkdir("/dev/pts", 0755);
  return ::mount("devpts", "/dev/pts", "devpts", MS_NOSUID | MS_NOEXEC, "newinstance,ptmxmode=0666,max=512") == 0;
}

// The job's /dev allows no devices of its own, so the copy is made in another file system, for a moment at /proc/sys.
// Where that is refused, the job keeps the machine's device.
void mount_copy(const DeviceCopy& copy) {
  constexpr const char *folder = "/proc/sys", *node = "/proc/sys/device";
  if (::mount("none", folder, "tmpfs", MS_NOSUID | MS_NOEXEC, "size=4k") != 0) return;
  if (::mknod(node, S_IFCHR | 0600, copy.device) == 0 && ::chown(node, copy.owner, 0) == 0) bind_path(node, copy.path);
  ::umount2(folder, MNT_DETACH);
}

}  // namespace

PrivateView::PrivateView(ViewChoice choice) : choice_(std::move(choice)) {
  std::vector<Mount> wanted;
  for (const auto& layer : choice_.layers) {
    const auto path = layer.kind == ViewLayer::users_entry ? layer.path : real(layer.path);
    if (path.empty() || path == "/") continue;
    std::error_code error;
    const bool is_folder = std::filesystem::is_directory(path, error);
    wanted.push_back({{layer.kind, path, is_cover(layer) ? layer.source : path}, is_folder});
    // A symlink on the way may be covered, and jobs know the path as it was written.
    const std::string written = std::filesystem::path(layer.path).lexically_normal();
    if (!is_cover(layer) && written != path && written != path + "/")
      wanted.push_back({{ViewLayer::shown, written, path}, is_folder, true});
  }
  std::sort(wanted.begin(), wanted.end(), [](const Mount& one, const Mount& other) {
    return std::tie(one.is_alias, one.path, one.kind) < std::tie(other.is_alias, other.path, other.kind);
  });
  const auto have_one_path = [](const Mount& one, const Mount& other) { return one.path == other.path; };
  wanted.erase(std::unique(wanted.begin(), wanted.end(), have_one_path), wanted.end());
  for (auto& mount : wanted) add(std::move(mount));
}

const PrivateView::Mount* PrivateView::around(const std::string& path) const {
  const auto found = std::find_if(mounts_.rbegin(), mounts_.rend(),
                                  [&](const Mount& each) { return path_is_within(path, each.path); });
  return found == mounts_.rend() ? nullptr : &*found;
}

// Leaves out what would change nothing.
void PrivateView::add(Mount mount) {
  const auto* outer = around(mount.path);
  if (outer != nullptr && is_cover(*outer)) {
    if (mount.kind == ViewLayer::hidden && (outer->kind == ViewLayer::hidden || !mount.is_folder)) return;
    mount.folders = folders_between(outer->path, mount.path, mount.is_folder);
  } else if (mount.kind == ViewLayer::shown) {
    if (mount.is_alias || outer == nullptr || outer->kind != ViewLayer::read_only) return;
  }
  mounts_.push_back(std::move(mount));
}

bool PrivateView::hold_source(const Mount& mount) {
  if (mount.kind < ViewLayer::replaced || mount.is_alias) return true;
  mount.held = ::open(mount.source.c_str(), O_PATH | O_NOFOLLOW | O_CLOEXEC);
  return mount.held >= 0 || mount.kind == ViewLayer::users_entry;
}

std::optional<ReasonId> PrivateView::apply(const Mount& mount) {
  const auto& path = mount.path;
  const auto unless = [](bool done, ReasonId step) { return done ? std::nullopt : std::optional(step); };
  for (const auto& folder : mount.folders) {
    if (::mkdir(folder.c_str(), 0755) != 0 && errno != EEXIST) return ReasonCode::mount_points_not_created;
  }
  if (mount.kind == ViewLayer::hidden) {
    const bool done = mount.is_folder ? mount_tmpfs(path, "size=256k,mode=0755") : bind_path("/dev/null", path);
    return unless(done, ReasonCode::site_files_not_hidden);
  }
  if (mount.kind == ViewLayer::in_memory)
    return unless(mount_tmpfs(path, mount.source.c_str()), ReasonCode::isolation_failed);
  if (!mount.is_folder) ::mknod(path.c_str(), S_IFREG | 0600, 0);
  const bool bound = mount.is_alias ? bind_path(mount.source.c_str(), path) : bind_descriptor(mount.held, path);
  if (!bound && mount.kind != ViewLayer::users_entry) return ReasonCode::own_files_not_mounted;
  return unless(mount.kind != ViewLayer::read_only || make_read_only(path.c_str()), ReasonCode::isolation_failed);
}

std::optional<ReasonId> PrivateView::enter() const {
  ::umask(022);
  if (::unshare(CLONE_NEWNS) != 0) return ReasonCode::namespace_not_created;
  // What is mounted here stays here; what the machine mounts later is seen.
  if (::mount(nullptr, "/", nullptr, MS_REC | MS_SLAVE, nullptr) != 0) return ReasonCode::mounts_not_separated;
  const auto& locked = choice_.read_only_mounts;
  const auto lock = [](const std::string& path) { return make_read_only(path.c_str()); };
  if (!std::all_of(locked.begin(), locked.end(), lock) || (choice_.own_ipc && !enter_own_ipc()) ||
      (choice_.own_proc && ::mount("proc", "/proc", "proc", tame | MS_NOEXEC, nullptr) != 0))
    return ReasonCode::isolation_failed;
  if (!std::all_of(mounts_.begin(), mounts_.end(), hold_source)) return ReasonCode::own_files_not_opened;
  for (const auto& mount : mounts_) {
    if (const auto step = apply(mount)) return step;
  }
  std::for_each(choice_.device_copies.begin(), choice_.device_copies.end(), mount_copy);
  if (choice_.own_devices && !complete_devices()) return ReasonCode::isolation_failed;
  for (const auto& mount : mounts_) {
    if (mount.kind == ViewLayer::hidden && mount.is_folder && !make_read_only(mount.path.c_str()))
      return ReasonCode::covers_not_read_only;
  }
  return std::nullopt;
}

std::string PrivateView::why_not_here() {
  const PrivateView view({.layers = {{ViewLayer::hidden, "/proc"}}});
  const auto why = try_in_namespaces(0, [&] { return view.enter(); });
  return why.empty() ? "" : to_text(why);
}

}  // namespace hansa

#include "src/node/shim/image/image_layer.hpp"

#include <fcntl.h>
#include <sched.h>
#include <sys/fsuid.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <sys/wait.h>

#include "src/base/os/unix_socket.hpp"
#include "src/node/shim/namespaces.hpp"

namespace hansa {
namespace {

bool map_root_to(const Fd& process, const char* map, unsigned id) {
  const Fd file(::openat(process.get(), map, O_WRONLY | O_CLOEXEC));
  return file.valid() && write_all(file.get(), "0 " + std::to_string(id) + " 1");
}

// Makes the user namespace from which an idmapped mount takes its map. /proc may belong to another PID namespace, so
// the child sends a descriptor of its own /proc/self.
Fd namespace_with_root_as(uid_t user, gid_t group) {
  int ends[2];
  if (::socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends) != 0) return {};
  Fd line(ends[0]);
  const pid_t child = fork_with(CLONE_NEWUSER);
  if (child == 0) {
    line.reset();
    if (send_descriptor(ends[1], ::open("/proc/self", O_PATH))) receive_descriptor(ends[1]);
    ::_exit(0);
  }
  ::close(ends[1]);
  if (child < 0) return {};
  const Fd process = receive_descriptor(line.get());
  const bool is_mapped = map_root_to(process, "uid_map", user) && map_root_to(process, "gid_map", group);
  Fd users(is_mapped ? ::openat(process.get(), "ns/user", O_RDONLY | O_CLOEXEC) : -1);
  line.reset();
  ::waitpid(child, nullptr, 0);
  return users;
}

// The paths are relative, since a comma or a colon in them would end an option. Without `volatile`, the job's end would
// sync the host's whole disk. `redirect_dir`, which lets the job rename the image's folders, needs root.
bool mount_overlay(const RunSpec& spec) {
  const auto options = std::string("lowerdir=image,upperdir=changes,workdir=work,volatile,") +
                       (spec.switch_user ? "redirect_dir=on" : "userxattr");
  return ::mount("overlay", spec.mounts.image.c_str(), "overlay", MS_NOSUID | MS_NODEV, options.c_str()) == 0;
}

bool can_change_image(const RunSpec& spec) {
  const auto file = spec.mounts.image + "/file";
  if (::mkdir(spec.mounts.image.c_str(), 0755) != 0 || ::mknod(file.c_str(), S_IFREG | 0644, 0) != 0 ||
      ::mount(nullptr, "/", nullptr, MS_REC | MS_SLAVE, nullptr) != 0 || !mount_image_layer(spec) ||
      ::chdir(spec.mounts.image.c_str()) != 0)
    return false;
  if (spec.switch_user) ::setfsuid(spec.uid);
  return ::truncate("file", 1) == 0 && ::unlink("file") == 0 && ::mkdir("file", 0755) == 0;
}

}  // namespace

bool mount_as_owned_by_job(const RunSpec& spec, const std::string& folder, const std::string& path) {
  if (!spec.switch_user) return ::mount(folder.c_str(), path.c_str(), nullptr, MS_BIND, nullptr) == 0;
  const Fd users = namespace_with_root_as(spec.uid, spec.gid);
  const Fd tree(users.valid() ? ::open_tree(AT_FDCWD, folder.c_str(), OPEN_TREE_CLONE | OPEN_TREE_CLOEXEC) : -1);
  mount_attr mapped{.attr_set = MOUNT_ATTR_IDMAP | MOUNT_ATTR_RDONLY,
                    .userns_fd = static_cast<std::uint64_t>(users.get())};
  return tree.valid() && ::mount_setattr(tree.get(), "", AT_EMPTY_PATH, &mapped, sizeof mapped) == 0 &&
         ::move_mount(tree.get(), "", AT_FDCWD, path.c_str(), MOVE_MOUNT_F_EMPTY_PATH) == 0;
}

// An empty file system covers the layer's folders: the kernel must be the only one that changes them.
bool mount_image_layer(const RunSpec& spec) {
  const auto folder = spec.tmp_folder + "/.layer";
  if (::mkdir(folder.c_str(), 0700) != 0 || ::chdir(folder.c_str()) != 0) return false;
  for (const auto* name : {"image", "changes", "work"}) ::mkdir(name, 0755);
  if (spec.switch_user && ::lchown("changes", spec.uid, spec.gid) != 0) return false;
  if (::mount("none", folder.c_str(), "tmpfs", MS_RDONLY, "mode=0555") != 0 ||
      !mount_as_owned_by_job(spec, spec.mounts.image, "image"))
    return false;
  const bool is_mounted = mount_overlay(spec);
  ::umount2("image", MNT_DETACH);
  return is_mounted;
}

bool can_mount_image_layers(const std::string& folder, uid_t user, gid_t group) {
  RunSpec spec;
  spec.tmp_folder = folder;
  spec.mounts.image = folder + "/image";
  spec.switch_user = ::geteuid() == 0;
  spec.uid = user;
  spec.gid = group;
  const auto change = [&] {
    return can_change_image(spec) ? std::nullopt : std::optional(ReasonCode::isolation_failed);
  };
  return try_in_namespaces(CLONE_NEWNS, change).empty();
}

}  // namespace hansa

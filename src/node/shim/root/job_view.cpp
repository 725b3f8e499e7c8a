#include "src/node/shim/root/job_view.hpp"

#include <fcntl.h>
#include <mntent.h>
#include <sys/stat.h>

#include <algorithm>
#include <filesystem>

#include "hansa/types/mount_path.hpp"
#include "src/base/os/machine_name.hpp"
#include "src/node/shim/outbound_network.hpp"

namespace hansa {
namespace {

using ViewLayers = std::vector<ViewLayer>;

// The machine's folder, and its replacement in the run's temporary folder.
constexpr std::pair<const char*, const char*> shared_folders[] = {{"/tmp", "/.tmp"}, {"/var/tmp", "/.var-tmp"}};
// Sockets of services that start programs for an account, or sign for it.
constexpr const char* account_services[] = {"/run/user",  "/run/dbus",        "/run/screen", "/run/tmux",
                                            "/run/munge", "/run/docker.sock", "/run/podman"};

// A view with its own /dev makes these itself.
constexpr std::string_view own_device_entries[] = {"/dev/pts",   "/dev/ptmx",   "/dev/fd",
                                                   "/dev/stdin", "/dev/stdout", "/dev/stderr"};

uid_t user_of_job(const RunSpec& spec) {
  return spec.switch_user ? spec.uid : ::geteuid();
}

// Looks at "path/." first, so that an automounter mounts the folder and its real owner shows.
bool is_owned_by(uid_t user, const std::string& path) {
  struct stat facts {};
  return (::stat((path + "/.").c_str(), &facts) == 0 || ::stat(path.c_str(), &facts) == 0) && facts.st_uid == user;
}

// Skips the layer if the operator has declared exactly this path as shown, so that the job sees the machine's own.
void add_unless_declared(const RunSpec& spec, ViewLayer layer, ViewLayers& layers) {
  std::error_code error;
  const auto is_same = [&](const std::string& shown) {
    return shown == layer.path || std::filesystem::equivalent(shown, layer.path, error);
  };
  if (std::none_of(spec.shown.begin(), spec.shown.end(), is_same)) layers.push_back(std::move(layer));
}

bool is_among_hidden(const RunSpec& spec, const std::string& path) {
  std::error_code error;
  const auto resolved = [&](const std::string& each) {
    return std::filesystem::weakly_canonical(each, error).string() + "/";
  };
  return !path.empty() && std::any_of(spec.hidden.begin(), spec.hidden.end(), [&](const std::string& hidden) {
    return !hidden.empty() && resolved(path).starts_with(resolved(hidden));
  });
}

// Hides a home only if the job's user owns it: a service account's home may be a system folder, such as /usr/sbin.
void hide_account(const RunSpec& spec, ViewLayers& layers) {
  for (const auto& [path, own] : shared_folders)
    add_unless_declared(spec, {ViewLayer::replaced, path, spec.tmp_folder + own}, layers);
  for (const auto* path : account_services) add_unless_declared(spec, {ViewLayer::hidden, path}, layers);
  for (const auto& path : spec.isolation.of_account) {
    if (is_owned_by(user_of_job(spec), path)) add_unless_declared(spec, {ViewLayer::hidden, path}, layers);
  }
}

// Covers whole folders, because a new login recreates the session's sockets. The user's other files there stay visible.
void hide_session(const RunSpec& spec, ViewLayers& layers) {
  constexpr int entries_max = 64;
  const auto user = std::to_string(user_of_job(spec));
  const auto folder = "/run/user/" + user;
  layers.push_back({ViewLayer::hidden, "/run/user"});
  layers.push_back({ViewLayer::in_memory, folder, "mode=0700,uid=" + user});
  std::error_code error;
  std::filesystem::directory_iterator entry(folder, error);
  for (int count = 0; count < entries_max && entry != decltype(entry)(); ++count, entry.increment(error)) {
    const auto name = entry->path().filename();
    if (name != "bus" && name != "systemd" && name != "dbus-1" && !entry->is_symlink(error))
      layers.push_back({ViewLayer::users_entry, entry->path()});
  }
}

// Hides the user's other cgroups. Read-only is not enough: clone3() can start a process in any cgroup that it can open.
void hide_other_cgroups(const std::string& own, ViewLayers& layers) {
  std::filesystem::path top = own;
  while (top.has_relative_path() && is_owned_by(::geteuid(), top.parent_path() / "cgroup.procs"))
    top = top.parent_path();
  if (top != own) layers.insert(layers.end(), {{ViewLayer::hidden, top}, {ViewLayer::shown, own}});
}

// InfiniBand devices are shown only with the host's network, because RDMA would bypass a guest's own network.
void give_usual_devices(const RunSpec& spec, ViewChoice& choice) {
  auto& layers = choice.layers;
  const auto before = layers.size();
  add_unless_declared(spec, {ViewLayer::hidden, "/dev"}, layers);
  choice.own_devices = layers.size() > before;
  for (const std::string name : {"null", "zero", "full", "random", "urandom", "tty", "mqueue"})
    layers.push_back({ViewLayer::shown, "/dev/" + name});
  if (spec.isolation.network == GuestNetwork::host) layers.push_back({ViewLayer::shown, "/dev/infiniband"});
  if (spec.isolation.call_filter == CallFilter::lifted) layers.push_back({ViewLayer::shown, "/dev/fuse"});
}

void show_other_devices(const RunSpec& spec, const std::string& folder, ViewLayers& layers) {
  std::error_code error;
  for (std::filesystem::directory_iterator entry(folder, error), end; entry != end; entry.increment(error)) {
    const std::string path = entry->path();
    const auto is_within = [&](const std::string& absent) { return path_is_within(absent, path); };
    const bool is_made_anew = std::ranges::count(own_device_entries, path) > 0;
    if (is_made_anew || std::ranges::count(spec.hidden, path) > 0) continue;
    if (std::ranges::none_of(spec.absent_devices, is_within)) {
      layers.push_back({ViewLayer::shown, path});
    } else if (entry->is_directory(error)) {
      show_other_devices(spec, path, layers);
    }
  }
}

void leave_out_absent_devices(const RunSpec& spec, ViewChoice& choice) {
  if (spec.absent_devices.empty()) return;
  choice.own_devices = true;
  choice.layers.push_back({ViewLayer::hidden, "/dev"});
  show_other_devices(spec, "/dev", choice.layers);
}

void copy_closed_devices(const RunSpec& spec, ViewChoice& choice) {
  for (const auto& path : spec.opened_devices) {
    struct stat facts {};
    if (!spec.switch_user || ::stat(path.c_str(), &facts) != 0 || !S_ISCHR(facts.st_mode)) continue;
    const bool is_in_group = facts.st_gid == spec.gid || std::ranges::count(spec.groups, facts.st_gid) > 0;
    if ((facts.st_mode & (is_in_group ? S_IWGRP : S_IWOTH)) == 0)
      choice.device_copies.push_back({path, facts.st_rdev, spec.uid});
  }
}

// Hides private parts of system folders. CallFilter::lifted keeps /proc whole, so nested containers can mount it.
// Through /sys/fs/fuse, a guest with the wrapper's uid could cut the miss layers of every run.
void hide_within_system(const RunSpec& spec, ViewLayers& layers) {
  for (const auto* path : {"/usr/home", "/usr/local/home", "/usr/local/run", "/usr/local/var", "/usr/scratch",
                           "/usr/var", "/etc/munge", "/sys/firmware", "/sys/fs/fuse/connections"})
    add_unless_declared(spec, {ViewLayer::hidden, path}, layers);
  if (spec.isolation.call_filter == CallFilter::lifted) return;
  for (const auto* path : {"/proc/keys", "/proc/sched_debug", "/proc/timer_list"})
    layers.push_back({ViewLayer::hidden, path});
}

bool has_own_hosts(const RunSpec& spec) {
  return !spec.hosts.empty() || spec.isolation.network != GuestNetwork::host;
}

bool copy_with_line(const RunSpec& spec, const std::string& name, const std::string& line) {
  std::error_code error;
  const auto text = read_file_at(AT_FDCWD, std::filesystem::canonical("/etc/" + name, error).c_str()).value_or("");
  return write_file_at(open_folder(spec.tmp_folder).get(), ("." + name).c_str(), line + "\n" + text, 0644);
}

// Whether the guest needs lines in /etc/passwd and /etc/group: Apptainer starts no image for an id without a name.
bool names_guest_to_runtime(const RunSpec& spec) {
  return !spec.mounts.image.empty() && !spec.mounts.is_system && spec.switch_user && !spec.isolation.guest.empty();
}

bool copy_accounts_with_guest(const RunSpec& spec) {
  const auto name = spec.mounts.user + ":x:", group = std::to_string(spec.gid) + ":";
  return copy_with_line(spec, "passwd", name + std::to_string(spec.uid) + ":" + group + ":/nonexistent:/bin/sh") &&
         copy_with_line(spec, "group", name + group);
}

}  // namespace

bool make_replacements(const RunSpec& spec) {
  for (const auto& [path, own] : shared_folders) {
    if (spec.isolation.hides_account && ::mkdir((spec.tmp_folder + own).c_str(), 0700) != 0 && errno != EEXIST)
      return false;
  }
  if (names_guest_to_runtime(spec) && !copy_accounts_with_guest(spec)) return false;
  // Map the machine's name, used in MASTER_ADDR, to the loopback. torchrun recognises that it runs on the first node
  // only if MASTER_ADDR and its own host name resolve to the same address.
  const char* first_line = spec.isolation.network == GuestNetwork::host ? "127.0.0.1 " : "127.0.0.1 localhost ";
  if (has_own_hosts(spec) && !copy_with_line(spec, "hosts", first_line + machine_name() + "\n" + spec.hosts))
    return false;
  return spec.isolation.network == GuestNetwork::host ||
         copy_with_line(spec, "resolv.conf", "nameserver " + std::string(outbound_name_server));
}

std::vector<std::string> cgroup_mounts() {
  std::vector<std::string> folders;
  FILE* table = ::setmntent("/proc/self/mounts", "re");
  if (table == nullptr) return folders;
  while (const mntent* mount = ::getmntent(table)) {
    if (std::string_view(mount->mnt_type).starts_with("cgroup") && ::access(mount->mnt_dir, F_OK) == 0)
      folders.emplace_back(mount->mnt_dir);
  }
  ::endmntent(table);
  return folders;
}

ViewChoice view_of(const RunSpec& spec) {
  const auto& isolation = spec.isolation;
  ViewChoice choice;
  leave_out_absent_devices(spec, choice);
  copy_closed_devices(spec, choice);
  if (spec.hidden.empty()) return choice;
  choice.own_ipc = isolation.own_ipc;
  choice.own_proc = isolation.own_processes;
  auto& layers = choice.layers;
  const auto add = [&](ViewLayer::Kind kind, const std::vector<std::string>& paths) {
    for (const auto& path : paths) layers.push_back({kind, path});
  };
  add(ViewLayer::hidden, spec.hidden);
  add(ViewLayer::shown, {spec.work_folder, spec.tmp_folder});
  if (!spec.script.empty()) add(ViewLayer::shown, {(std::filesystem::path(spec.start_folder) / spec.script).string()});
  add(ViewLayer::shown, spec.shown);
  add(ViewLayer::read_only, isolation.read_only);
  for (const auto& each : spec.mounts.drivers) {
    if (each.kind != Bind::link) add(ViewLayer::shown, {each.source});
  }
  if (isolation.hides_account && !is_among_hidden(spec, spec.submit_folder))
    add(ViewLayer::shown, {spec.submit_folder});
  // A job that was submitted in /dev/shm needs the machine's.
  if (isolation.own_ipc && !(spec.submit_folder + "/").starts_with("/dev/shm/"))
    add_unless_declared(spec, {ViewLayer::in_memory, "/dev/shm", "mode=1777"}, layers);
  if (isolation.hides_account) hide_account(spec, layers);
  if (isolation.own_root) {
    give_usual_devices(spec, choice);
    hide_within_system(spec, layers);
  }
  if (isolation.hides_session && !isolation.hides_account) hide_session(spec, layers);
  if (isolation.locks_cgroups) {
    choice.read_only_mounts = cgroup_mounts();
    for (const auto& plan : spec.cgroups) hide_other_cgroups(plan.folder, layers);
    if (spec.cgroups.empty()) hide_other_cgroups(spec.scope, layers);
  }
  for (const std::string name : {"passwd", "group"}) {
    if (names_guest_to_runtime(spec))
      layers.push_back({ViewLayer::replaced, "/etc/" + name, spec.tmp_folder + "/." + name});
  }
  if (has_own_hosts(spec)) layers.push_back({ViewLayer::replaced, "/etc/hosts", spec.tmp_folder + "/.hosts"});
  if (isolation.network != GuestNetwork::host)
    layers.push_back({ViewLayer::replaced, "/etc/resolv.conf", spec.tmp_folder + "/.resolv.conf"});
  return choice;
}

}  // namespace hansa

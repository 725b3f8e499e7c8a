#include "src/node/shim/root/job_root.hpp"

#include <fcntl.h>
#include <sys/fsuid.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <sys/syscall.h>

#include <algorithm>
#include <cstring>
#include <filesystem>
#include <map>

#include "hansa/types/mount_path.hpp"
#include "src/base/os/machine_name.hpp"
#include "src/base/os/miss_list.hpp"
#include "src/base/os/node_software.hpp"
#include "src/node/shim/image/library_cache.hpp"
#include "src/node/shim/image/root_inside.hpp"
#include "src/node/shim/misses/miss_overlays.hpp"
#include "src/node/shim/root/mount_tree.hpp"
#include "src/node/shim/root/new_root.hpp"

namespace hansa {
namespace {

constexpr std::size_t accounts_bytes_max = 4u << 20;
constexpr const char* files_of_host_in_system[] = {"/etc/nsswitch.conf", "/etc/host.conf", "/etc/gai.conf",
                                                   "/etc/hostname", "/etc/machine-id"};

std::string real_source(const std::string& path) {
  std::error_code error;
  return std::filesystem::canonical(path, error);
}

std::filesystem::path shortest_spelling(const std::string& path) {
  const auto plain = std::filesystem::path(path).lexically_normal();
  return plain.has_filename() ? plain : plain.parent_path();
}

std::string writable_folder_above(const std::filesystem::path& path) {
  auto folder = path.parent_path();
  while (folder.has_relative_path() && real_source(folder).empty()) folder = folder.parent_path();
  return folder.has_relative_path() && ::faccessat(AT_FDCWD, folder.c_str(), W_OK, AT_EACCESS) == 0 ? folder.string()
                                                                                                    : "";
}

// Folders that MountTree must not rebuild, because the job's writes there must last. For a job that runs in its
// submission folder these include its user's folders, unless the site's cache lies in them.
std::vector<std::string> folders_for_mount_points(const RunSpec& spec) {
  const auto work = real_source(spec.work_folder);
  std::vector folders{work, real_source(spec.tmp_folder), spec.tmp_folder + "/.tmp", spec.tmp_folder + "/.var-tmp"};
  const auto add = [&](const std::string& folder) {
    if (spec.mounts.image.empty() || !path_is_within(work, real_source(folder))) folders.push_back(real_source(folder));
  };
  for (const auto& each : spec.mounts.brought) {
    if (each.kind == Bind::writable) add(each.source);
    if (!spec.submit_folder.empty() && spec.mounts.image.empty()) add(writable_folder_above(each.path));
  }
  const std::string home(spec.variable("HOME"));
  if (!spec.submit_folder.empty() && !spec.mounts.brought.empty() && !is_system_path(home)) add(home);
  return folders;
}

// Gives the job's own zone to programs that lose TZ, as under `env -i`. /etc/localtime is usually a link, and a mount
// by its name would cover the link's target, so the link is named by a descriptor. Where that fails, only TZ counts.
void show_zone_of_home(const RunSpec& spec) {
  const std::string zone(spec.variable("HANSA_TIME_ZONE"));
  if (zone.empty()) return;
  const Fd place(::open("/etc/localtime", O_PATH | O_NOFOLLOW | O_CLOEXEC));
  const auto target = "/proc/self/fd/" + std::to_string(place.get());
  ::mount(("/usr/share/zoneinfo/" + zone).c_str(), target.c_str(), nullptr, MS_BIND, nullptr);
}

class JobRoot {
 public:
  explicit JobRoot(const RunSpec& spec, bool has_layer = false)
      : spec_(spec), has_layer_(has_layer), scratch_(spec.tmp_folder + "/.mounts/" + random_name()) {
    std::error_code ignored;  // building the tree then fails
    std::filesystem::create_directories(scratch_, ignored);
    for (const auto& paths : {spec.shown, spec.isolation.read_only, {spec.tmp_folder, real_source(spec.tmp_folder)}}) {
      for (const auto& path : paths) tree_.keep(path);
    }
    // Keep the parent of the job's folder read-only: results written to ../runs would silently vanish with the layer.
    if (has_layer) tree_.write_to_root(std::filesystem::path(spec.variable("HANSA_FOLDER")).parent_path());
  }

  std::string enter(const MissLayer* misses = nullptr) {
    const auto& mounts = spec_.mounts;
    const bool has_image = !mounts.image.empty();
    if (has_image && real_source(mounts.image).empty()) return mounts.image + ": " + std::strerror(errno);
    if (is_own_root_ && !begin_own_root()) return std::strerror(errno);
    if (has_image || is_own_root_) want_system_and_run();
    for (const auto& each : mounts.of_host) want_if_there(each);
    want_in_place(Bind::read_only, spec_.tmp_folder + "/.mounts");  // or emptying $TMPDIR would delete mount points
    for (const auto& each : mounts.drivers) need(each, followed(each.path));
    const LibraryCache libraries(spec_, scratch_, has_layer_);
    for (const auto& each : libraries.mounts()) need(each, followed(each.path));
    for (const auto& each : mounts.brought) need(each, each.path);
    for (const auto& [path, each] : wanted_) {
      if (!tree_.add(each)) return path + ": " + std::strerror(EEXIST);
    }
    if (!missing_.empty()) return missing_;
    auto built = tree_.build(scratch_);
    if (built && misses != nullptr && misses->exists() && !lay_over_miss_layers(spec_, *misses, scratch_, *built))
      return std::string("FUSE beneath an overlay: ") + std::strerror(errno);
    if (built && mounts.is_system) return enter_mounts_alone(*built) ? libraries.rebuild() : std::strerror(errno);
    if (built && has_image) {
      const auto problem = enter_container(mounts.runtime, *built, scratch_);
      return problem.empty() ? libraries.rebuild() : problem;
    }
    if (!built || !(is_own_root_ ? enter_only_mounts(*built) : enter_mounts(*built))) return std::strerror(errno);
    if (is_own_root_) show_zone_of_home(spec_);
    return {};
  }

 private:
  // Resolves the links in the path's parent folders within the new root: an image may have /lib as a link to /usr/lib.
  std::string followed(const std::string& path) const {
    const auto plain = shortest_spelling(path);
    return tree_.resolved(plain.parent_path()) + "/" + plain.filename().string();
  }

  bool want(const Bind& each, const std::string& path) {
    const auto source =
        each.kind == Bind::link ? each.source : real_source(each.kind == Bind::empty ? path : each.source);
    if (!source.empty() && path.size() > 1) wanted_[path] = {each.kind, source, path};
    return !source.empty();
  }
  // Adds a mount if its source exists. Links in its path are resolved on the host, as for /etc/resolv.conf, but not in
  // an image, where other mounts may replace a link such as /home or /tmp.
  void want_if_there(const Bind& each) {
    if (is_own_root_) return void(want(each, tree_.resolved(each.path)));
    want(each, spec_.mounts.image.empty() ? followed(each.path) : shortest_spelling(each.path).string());
  }
  void want_in_place(Bind::Kind kind, const std::string& path) { want_if_there({kind, path, path}); }
  void need(const Bind& each, const std::string& path) {
    if (!want(each, path)) missing_ = each.source + ": " + std::strerror(errno);
  }

  // System folders come first, so that later paths follow their links. Uses a tmpfs: the run's folder may be remote.
  bool begin_own_root() {
    for (const std::string path : guest_system_folders) {
      const auto source = real_source(path);
      if (source.empty()) continue;
      tree_.add({source != path && path_is_within(source, "/usr") ? Bind::link : Bind::read_only, source, path});
    }
    tree_.add({Bind::empty, "", "/run"});
    return ::mount("none", scratch_.c_str(), "tmpfs", MS_NOSUID | MS_NODEV, "mode=0755") == 0;
  }

  // Mounts the paths that the spec shows to the job, except devices: the private view has already set up /dev and /tmp.
  void want_declared() {
    const auto want_all = [&](Bind::Kind kind, const std::vector<std::string>& paths) {
      for (const auto& path : paths) {
        if (path_is_within(path, "/dev")) continue;
        for (const auto& name : {path, real_source(path)}) want_in_place(kind, name);
      }
    };
    want_all(Bind::read_only, spec_.isolation.read_only);
    want_all(Bind::writable, spec_.shown);
    want_all(Bind::writable, {"/tmp", "/var/tmp", spec_.submit_folder});
  }

  void want_system_and_run() {
    for (const auto* path : {"/dev", "/proc"}) want_in_place(Bind::writable, path);
    for (const auto* path : {"/etc/hosts", "/etc/resolv.conf"}) want_in_place(Bind::read_only, path);
    if (spec_.mounts.is_system) {
      for (const auto* path : files_of_host_in_system) want_in_place(Bind::read_only, path);
    }
    if (is_own_root_) {
      want_declared();
    } else {
      want_in_place(Bind::writable, "/sys");
      want_own_folder("/tmp", "/.tmp-");
      want_own_folder("/var/tmp", "/.var-tmp-");
    }
    want_account();
    for (const auto& path : {spec_.work_folder, spec_.tmp_folder}) want_in_place(Bind::writable, path);
    want_in_place(Bind::read_only, spec_.script);
    if (const auto& commands = spec_.mounts.commands; !commands.empty() && !is_own_root_) {
      for (const auto& path : {commands, commands + "/hansa"}) want_in_place(Bind::read_only, path);
    }
  }

  // Mounts a folder of the run at `path`. Its name includes the machine's, so the tasks on one node share it.
  void want_own_folder(const char* path, const char* name) {
    const auto folder = spec_.tmp_folder + name + machine_name();
    ::mkdir(folder.c_str(), 0700);
    want_if_there({Bind::writable, folder, path});
  }

  // SQLite, ssh and Java take the home folder from passwd. If a job keeps its user's HOME, they must look there too, or
  // they would miss a setting at a path that its own site does not have.
  std::string home_of_account() const {
    const bool has_stand_in = std::ranges::count(spec_.misses.shown, account_home_stand_in) > 0;
    if (const auto own = spec_.own_home(); !own.empty())
      return has_stand_in ? own + std::string(account_home_stand_in.substr(1)) : own;
    const std::string kept(spec_.variable("HOME"));
    return spec_.misses.are_listed && kept.find_first_of(":\n") == std::string::npos ? kept : spec_.account_home;
  }

  // Adds the job's user to passwd and group, because programs such as PyTorch and ssh fail for a user without a name.
  void want_account() {
    const auto name = spec_.mounts.user.empty() ? "hansa" : spec_.mounts.user;
    const auto group = std::to_string(spec_.switch_user ? spec_.gid : ::getegid());
    const auto home = home_of_account();
    if (spec_.launch.is_root_inside && !is_own_root_) {
      if (has_layer_ && give_root_its_home(spec_.mounts.image, home)) return;
      want_with_line("passwd", "root:x:0:0::" + home + ":/bin/sh\n");
      return want_with_line("group", "root:x:0:\n");
    }
    const auto fields =
        ":x:" + std::to_string(spec_.switch_user ? spec_.uid : ::geteuid()) + ":" + group + "::" + home + ":/bin/sh\n";
    // A guest that keeps its user's USER gets a second line, so that `id $USER` and `~$USER` work.
    const std::string user(spec_.variable("USER"));
    const bool has_second_name = spec_.misses.are_listed && !user.empty() && user != name && user != "root" &&
                                 user.find_first_of(":\n") == std::string::npos;
    want_with_line("passwd", name + fields + (has_second_name ? user + fields : ""));
    // Give `tty` the job's group id: sshd changes each terminal to that group, and a job may use only its own group.
    want_with_line("group", name + ":x:" + group + ":\ntty:x:" + group + ":\n");
  }

  void want_with_line(const std::string& name, std::string text) {
    const auto path = "/etc/" + name;
    const auto source = spec_.mounts.is_system ? real_source(path) : tree_.source_of(tree_.resolved(path));
    if (std::error_code error; std::filesystem::is_regular_file(std::filesystem::symlink_status(source, error)))
      text += read_file_at(AT_FDCWD, source.c_str(), accounts_bytes_max).value_or("");
    if (write_file_at(open_folder(scratch_).get(), name.c_str(), text, 0644))
      want_if_there({has_layer_ ? Bind::writable : Bind::read_only, scratch_ + "/" + name, path});
  }

  const RunSpec& spec_;
  const bool has_layer_;
  const std::string scratch_;
  const bool is_own_root_ = spec_.isolation.own_root && spec_.mounts.image.empty();
  MountTree tree_{spec_.mounts.image.empty() && !is_own_root_ ? "/" : real_source(spec_.mounts.image),
                  folders_for_mount_points(spec_)};
  std::map<std::string, Bind> wanted_;  // by path, so a folder comes before what lies in it
  std::string missing_;
};

// Takes the job's user for file access only, so that root can still mount but reaches only what that user may reach.
bool use_files_as_user(const RunSpec& spec) {
  if (::syscall(SYS_setgroups, spec.groups.size(), spec.groups.data()) != 0) return false;
  ::setfsgid(spec.gid);
  ::setfsuid(spec.uid);
  return static_cast<uid_t>(::setfsuid(spec.uid)) == spec.uid;
}

}  // namespace

std::string enter_host_root(const RunSpec& spec, const MissLayer* misses) {
  if (::geteuid() == 0 && !use_files_as_user(spec)) return std::strerror(EPERM);
  return JobRoot(spec).enter(misses);
}

// Under a batch system, the daemon announces the processor of its own machine, and a node may have an older one.
std::string enter_system(const RunSpec& spec, const MissLayer* misses) {
  if (cpu_level() < spec.mounts.cpu_level) return "this node's processor is older than the job's modules may need";
  return enter_host_root(spec, misses);
}

std::string enter_image(const RunSpec& spec, bool has_layer) {
  auto problem = JobRoot(spec, has_layer).enter();
  if (problem.empty() && spec.launch.is_root_inside && !become_root_inside())
    problem = std::string("--container-remap-root: ") + std::strerror(errno);
  if (problem.empty() && spec.launch.is_root_inside && has_layer) let_apt_stay_root();
  return problem;
}

// The map sorts outer paths first. A path within one of them then already exists through the outer link.
void link_into_home(const RunSpec& spec) {
  const auto home = spec.own_home();
  if (home.empty()) return;
  std::map<std::filesystem::path, std::string> links;
  for (const auto& each : spec.mounts.home_links) links[home + "/" + each.path] = each.source;
  std::error_code ignored;
  for (const auto& [path, target] : links) {
    // A workspace gets no link to the job's folder, because that folder would seem to be a part of the workspace.
    if (spec.has_workspace() && target.substr(home_link_mark.size() - 1) == spec.variable("HANSA_FOLDER_COPY"))
      continue;
    std::filesystem::create_directories(path.parent_path(), ignored);
    std::filesystem::create_symlink(target, path, ignored);
  }
}

}  // namespace hansa

#include "src/node/shim/exec/job_entry.hpp"

#include <fcntl.h>
#include <linux/capability.h>
#include <linux/nsfs.h>
#include <sched.h>
#include <sys/fsuid.h>
#include <sys/ioctl.h>
#include <sys/mount.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/syscall.h>

#include <cstdlib>
#include <fstream>

#include "src/base/os/process_limits.hpp"
#include "src/node/shim/image/root_inside.hpp"
#include "src/node/shim/job_launch.hpp"
#include "src/node/shim/limits/limit_watch.hpp"
#include "src/node/shim/namespaces.hpp"
#include "src/node/shim/sandbox/call_filter.hpp"

namespace hansa {
namespace {

// The root and working folder of the job's leader, and those of its namespaces that differ from this process's.
class LeaderPlace {
 public:
  // Retries with the job's user as fsuid, because root in a container may not inspect other users' processes.
  bool find(const RunSpec& spec, pid_t leader) {
    const auto process = "/proc/" + std::to_string(leader);
    if (open_all(process)) return true;
    if (!spec.switch_user) return false;
    ::setfsgid(spec.gid);
    ::setfsuid(spec.uid);
    return open_all(process);
  }

  // Joins the outermost namespace first. An ordinary user must first join the user namespace that owns each of them.
  bool join_all_but_users() const {
    const bool is_root = ::geteuid() == 0;
    for (const auto& space : spaces_) {
      if (!is_root) ::setns(Fd(::ioctl(space.get(), NS_GET_USERNS)).get(), CLONE_NEWUSER);
      if (::setns(space.get(), 0) != 0) return false;
    }
    if (!spaces_.empty() && (::fchdir(root_.get()) != 0 || ::chroot(".") != 0)) return false;
    return ::fchdir(folder_.get()) == 0 || ::chdir("/") == 0;
  }
  bool join_users() const {
    return !users_.valid() || is_own(users_, "ns/user") || ::setns(users_.get(), CLONE_NEWUSER) == 0;
  }
  bool has_other_users() const { return users_.valid(); }
  int own_process() const { return self_.get(); }

 private:
  bool is_own(const Fd& space, const char* name) const {
    struct stat theirs {
    }, own{};
    return ::fstat(space.get(), &theirs) == 0 && ::fstatat(self_.get(), name, &own, 0) == 0 &&
           theirs.st_ino == own.st_ino;
  }

  bool open_all(const std::string& process) {
    spaces_.clear();
    for (const char* name : {"ns/pid", "ns/net", "ns/ipc", "ns/uts", "ns/cgroup", "ns/mnt", "ns/user"}) {
      if (struct stat own{}; ::fstatat(self_.get(), name, &own, 0) != 0 && errno == ENOENT) continue;  // an old kernel
      Fd space(::open((process + "/" + name).c_str(), O_RDONLY));
      if (!space.valid()) return false;
      if (!is_own(space, name))
        (name == std::string_view("ns/user") ? users_ : spaces_.emplace_back()) = std::move(space);
    }
    root_ = Fd(::open((process + "/root").c_str(), O_PATH));
    folder_ = Fd(::open((process + "/cwd").c_str(), O_PATH));
    return root_.valid();
  }

  const Fd self_{::open("/proc/self", O_PATH)};
  std::vector<Fd> spaces_;
  Fd users_, root_, folder_;
};

// True if new terminals lack the group `tty`, as when /dev/pts was mounted without `gid`. Only root could mend that.
bool terminals_lack_their_group() {
  const Fd terminal(::open("/dev/ptmx", O_RDWR | O_NOCTTY | O_CLOEXEC));
  char name[64];
  struct stat facts {};
  if (!terminal.valid() || ::ptsname_r(terminal.get(), name, sizeof name) != 0 || ::stat(name, &facts) != 0)
    return false;
  std::ifstream groups("/etc/group");
  for (std::string line; std::getline(groups, line);) {
    if (line.starts_with("tty:")) return line.find(":" + std::to_string(facts.st_gid) + ":") == line.npos;
  }
  return false;
}

// Whether sshd works without a faked account. It needs a login shell, the group `tty` and, as root, other user ids.
bool suits_sshd(const RunSpec& spec, bool has_other_users) {
  if (::geteuid() == 0) return !has_other_users;
  if (has_other_users && !spec.isolation.own_root && spec.mounts.image.empty()) return false;
  if (terminals_lack_their_group()) return false;
  std::ifstream accounts("/etc/passwd");
  for (std::string line; std::getline(accounts, line);) {
    if (line.find(":x:" + std::to_string(::geteuid()) + ":") != line.npos) return is_login_shell(line);
  }
  return !spec.isolation.is_guest;  // not listed: the host may have replaced a guest's /etc/passwd
}

bool cover_with_text(const char* path, const std::string& text) {
  char name[] = "/tmp/.hansa-XXXXXX";
  const Fd file(::mkstemp(name));
  const bool is_covered = write_all(file.get(), text) && ::mount(name, path, nullptr, MS_BIND, nullptr) == 0;
  ::unlink(name);
  return is_covered;
}

// Fakes an account for sshd in a new user namespace, which gives no further rights. If that fails, sshd reports why.
bool pretend_account(const RunSpec& spec, int own_process) {
  const auto user = std::to_string(::geteuid()), group = std::to_string(::getegid());
  const auto inner = user == "0" ? "1000" : user;
  const auto put = [&](const char* name, const std::string& text) {
    return write_all(Fd(::openat(own_process, name, O_WRONLY)).get(), text);
  };
  if (::unshare(CLONE_NEWUSER | CLONE_NEWNS) != 0) return true;
  ::prctl(PR_SET_DUMPABLE, 1);  // otherwise the files in /proc/self belong to root
  return put("setgroups", "deny") && put("uid_map", inner + " " + user + " 1") &&
         put("gid_map", group + " " + group + " 1") &&
         cover_with_text("/etc/passwd",
                         "hansa:x:" + inner + ":" + group + "::" + spec.variable("HOME") + ":/bin/sh\n") &&
         cover_with_text("/etc/group", "hansa:x:" + group + ":\n");
}

// Joining a user namespace grants all capabilities in it. The job lost them at execve(), so an exec drops them too.
bool drop_capabilities(const RunSpec& spec) {
  if (::geteuid() == 0) return spec.stays_root || keep_rights_over_files();
  __user_cap_header_struct header{.version = _LINUX_CAPABILITY_VERSION_3, .pid = 0};
  __user_cap_data_struct none[2] = {};
  return ::syscall(SYS_capset, &header, none) == 0;
}

// Tries the folders in the same order as the job's start does. The last one that exists becomes the working folder.
void enter_start_folder(const RunSpec& spec) {
  const auto in_image = spec.mounts.image.empty() ? "" : spec.launch.image_workdir.value_or("");
  for (const auto& folder : {spec.start_folder, spec.submit_folder, spec.mounts.start, spec.users_folder, in_image}) {
    [[maybe_unused]] const int entered = ::chdir(folder.c_str());
  }
}

}  // namespace

bool is_login_shell(std::string_view path) {
  return !path.ends_with("/nologin") && !path.ends_with("/false");
}

// The spec's variables are included because a program may have overwritten its first variables with its process title.
std::vector<std::string> variables_of_job(const RunSpec& spec, pid_t leader) {
  auto variables = spec.environment;
  std::ifstream of_leader("/proc/" + std::to_string(leader) + "/environ");
  for (std::string each; std::getline(of_leader, each, '\0');) variables.push_back(each);
  return variables;
}

const char* enter_job(const RunSpec& spec, pid_t leader, EntryFor purpose) {
  const bool runs_command = purpose != EntryFor::port;
  // Make the OOM killer pick this exec first. Otherwise it would kill the largest process, which is the job's work.
  if (runs_command) write_all(Fd(::open("/proc/self/oom_score_adj", O_WRONLY | O_CLOEXEC)).get(), "1000");
  LeaderPlace place;
  if (!place.find(spec, leader)) return "/proc";
  if (runs_command && !take_share_of_job(spec)) return "cgroup";
  if (!place.join_all_but_users()) return "setns";
  if (spec.switch_user && !become_user_of_job(spec)) return "setuid";
  if (::geteuid() == 0 && !spec.stays_root) return errno = EPERM, "setuid";
  if (!place.join_users()) return "setns";
  const bool gains_no_rights = spec.isolation.gains_no_rights || place.has_other_users();
  if (gains_no_rights && ::prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) != 0) return "prctl";
  if (purpose == EntryFor::sshd && !suits_sshd(spec, place.has_other_users()) &&
      !pretend_account(spec, place.own_process()))
    return "/etc/passwd";
  if (spec.isolation.own_sockets && !forbid_foreign_sockets()) return "landlock";
  if (!drop_capabilities(spec) || ::prctl(PR_SET_DUMPABLE, 0) != 0) return "capset";
  if (!runs_command) return nullptr;
  if (!filter_calls(spec.isolation.call_filter)) return "seccomp";
  if (spec.is_root_in_image() && ::geteuid() == 0 && !pretend_other_users()) return "seccomp";
  ::umask(spec.launch.umask.value_or(022));
  enter_start_folder(spec);
  if (const auto& limits = spec.launch.limits) set_soft_limits(*limits);
  limit_processes(spec);
  return nullptr;
}

}  // namespace hansa

#include "src/backends/shared/hidden_runs.hpp"

#include <signal.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <filesystem>
#include <fstream>

#include "src/backends/shared/start_claim.hpp"

namespace hansa {
namespace {

std::string proc_file(pid_t pid, const char* name) {
  return "/proc/" + std::to_string(pid) + "/" + name;
}

ino_t mount_namespace_of(pid_t pid) {
  struct stat facts {};
  return ::stat(proc_file(pid, "ns/mnt").c_str(), &facts) == 0 ? facts.st_ino : 0;
}

std::string resolved_path(const std::string& path) {
  std::error_code error;
  const auto found = std::filesystem::weakly_canonical(path, error);
  return error ? path : found.string();
}

std::string as_in_mountinfo(const std::string& path) {
  std::string text;
  for (const char c : path)
    text += c == ' ' ? "\\040" : c == '\t' ? "\\011" : c == '\n' ? "\\012" : c == '\\' ? "\\134" : std::string(1, c);
  return text;
}

}  // namespace

HiddenRuns::HiddenRuns(const RunFolders& folders)
    : root_(resolved_path(folders.root())), own_mounts_(mount_namespace_of(::getpid())) {}

// A run can't return to the daemon's mount namespace, nor be another user than an ordinary user's daemon. Each of the
// two other signs can be shed alone: the wrapper by killing it, the mounts by chroot in a user namespace.
bool HiddenRuns::may_have(pid_t pid, uid_t uid) const {
  const bool is_user_of_runs = ::geteuid() == 0 ? uid != 0 : uid == ::geteuid();
  if (!is_user_of_runs || pid <= 0 || own_mounts_ == 0 || mount_namespace_of(pid) == own_mounts_) return false;
  return may_have_view_of_run(pid) || may_be_below_wrapper(pid);
}

// Its words are "hansa-shim" and its run's control folder.
bool HiddenRuns::is_wrapper(pid_t pid) const {
  std::ifstream words(proc_file(pid, "cmdline"));
  std::string program, control_folder;
  std::getline(words, program, '\0');
  std::getline(words, control_folder, '\0');
  if (program != "hansa-shim") return false;
  struct stat owner {};  // another user's words lead nowhere: a path of theirs might hang
  const bool is_ours = ::stat(proc_file(pid, "cmdline").c_str(), &owner) == 0 && owner.st_uid == ::geteuid();
  return is_ours && resolved_path(control_folder).starts_with(root_ + "/");
}

// A wrapper adopts its job's orphans. Where an ancestor ends during the walk, the process has a new one.
bool HiddenRuns::may_be_below_wrapper(pid_t pid) const {
  constexpr int steps_max = 1'000;
  auto at = pid;
  for (int step = 0; step < steps_max; ++step) {
    const auto facts = process_facts(at);
    const pid_t parent = facts ? facts->parent : -1;
    if (parent < 0 && at == pid) return true;
    if (parent == 0 || (parent < 0 && ::kill(at, 0) != 0 && errno == EPERM)) return false;  // hidepid: not ours
    if (parent > 0 && is_wrapper(parent)) return true;
    at = parent < 0 ? pid : parent;
  }
  return true;
}

// A view mounts the run's folders where they were.
bool HiddenRuns::may_have_view_of_run(pid_t pid) const {
  const auto mount_point = " " + as_in_mountinfo(root_) + "/";
  std::ifstream mounts(proc_file(pid, "mountinfo"));
  if (!mounts) return true;
  for (std::string line; std::getline(mounts, line);) {
    if (line.find(mount_point) != std::string::npos) return true;
  }
  return false;
}

}  // namespace hansa

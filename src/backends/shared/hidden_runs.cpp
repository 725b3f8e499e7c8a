#include "src/backends/shared/hidden_runs.hpp"

#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <fstream>

#include "src/node/run/process_origin.hpp"
#include "src/node/run/run_spec.hpp"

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

bool is_run_of_guest(const std::string& control_folder) {
  const auto spec = RunSpec::from_text(read_file_at(open_folder(control_folder).get(), "spec").value_or(""));
  return !spec || spec->isolation.is_guest;
}

}  // namespace

HiddenRuns::HiddenRuns(const RunFolders& folders)
    : root_(resolved_path(folders.root())), own_mounts_(mount_namespace_of(::getpid())) {}

// A job's process can't return to the daemon's mount namespace, nor change its uid if the daemon is not root. It can
// hide its ancestry by killing its wrapper, or hide its mounts by a chroot. So both ancestry and mounts are checked.
bool HiddenRuns::may_have(pid_t pid, uid_t uid) const {
  const bool is_user_of_runs = ::geteuid() == 0 ? uid != 0 : uid == ::geteuid();
  if (!is_user_of_runs || pid <= 0 || own_mounts_ == 0) return false;
  const bool has_view = mount_namespace_of(pid) != own_mounts_;
  const auto ancestors = ancestors_of(pid);
  if (!ancestors || (has_view && may_have_view_of_run(pid))) return true;
  const auto hides_it = [&](pid_t ancestor) {
    const auto control = control_folder_of(ancestor);
    return !control.empty() && (has_view || is_run_of_guest(control));
  };
  return std::any_of(ancestors->begin(), ancestors->end(), hides_it) ||
         is_slurm_guest(root_, slurm_job_of(pid, *ancestors));
}

std::string HiddenRuns::control_folder_of(pid_t pid) const {
  const auto words = read_process_file(pid, "cmdline");
  const auto program = std::string("hansa-shim") + '\0';
  if (!words.starts_with(program)) return {};
  struct stat owner {};  // never resolve a path from another user's command line: that might hang
  if (::stat(proc_file(pid, "").c_str(), &owner) != 0 || owner.st_uid != ::geteuid()) return {};
  const auto folder = resolved_path(&words[program.size()]);
  return folder.starts_with(root_ + "/") ? folder : "";
}

// A private view mounts the run's folders at their own paths, so it has a mount point below the folder of the runs.
bool HiddenRuns::may_have_view_of_run(pid_t pid) const {
  const auto mount_point = " " + as_in_mountinfo(root_) + "/";
  std::ifstream mounts(proc_file(pid, "mountinfo"));
  if (!mounts) return true;
  for (std::string line; std::getline(mounts, line);) {
    if (line.contains(mount_point)) return true;
  }
  return false;
}

}  // namespace hansa

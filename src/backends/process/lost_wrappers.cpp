#include "src/backends/process/lost_wrappers.hpp"

#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>

#include "src/node/run/process_origin.hpp"
#include "src/node/shim/remnants.hpp"

namespace hansa {
namespace {

constexpr const char* site_mark = "HANSA_WRAPPER_OF";
constexpr int restart_seconds_max = 20;  // a daemon that is gone for less may only be restarting

std::string path_in_proc(pid_t pid, const std::string& name) {
  return "/proc/" + std::to_string(pid) + "/" + name;
}

bool is_same_inode(const std::string& path, const std::string& other) {
  struct stat one {};
  struct stat two {};
  return ::stat(path.c_str(), &one) == 0 && ::stat(other.c_str(), &two) == 0 && one.st_dev == two.st_dev &&
         one.st_ino == two.st_ino;
}

std::string path_of_descriptor(const Fd& file) {
  return "/proc/self/fd/" + std::to_string(file.get());
}

// This user's wrappers with their control folders, by pid. Descendants of a wrapper don't count: its forks have the
// same command line, and a job can imitate it. A wrapper that is an ancestor of this daemon is ignored altogether.
std::map<pid_t, std::string> wrappers_on_machine() {
  const auto program = std::string("hansa-shim") + '\0';
  std::map<pid_t, std::string> all, outermost;
  for (const auto pid : all_processes()) {
    struct stat owner {};
    if (::stat(path_in_proc(pid, "").c_str(), &owner) != 0 || owner.st_uid != ::geteuid()) continue;
    if (const auto words = read_process_file(pid, "cmdline"); words.starts_with(program))
      all[pid] = &words[program.size()];
  }
  for (const auto pid : ancestors_of(::getpid()).value_or(std::vector<pid_t>())) all.erase(pid);
  for (const auto& [pid, folder] : all) {
    const auto above = ancestors_of(pid);
    if (above && std::ranges::none_of(*above, [&](pid_t each) { return all.contains(each); })) outermost[pid] = folder;
  }
  return outermost;
}

// Returns the wrapper's control folder as /proc/PID/fd/N, which survives a move; `started_with` if it is not open yet.
std::string open_control_folder(pid_t pid, const std::string& started_with, const RunKey& run) {
  std::error_code gone;
  for (std::filesystem::directory_iterator file(path_in_proc(pid, "fd"), gone);
       !gone && file != std::filesystem::directory_iterator(); file.increment(gone)) {
    std::error_code closed;
    const std::string target = std::filesystem::read_symlink(file->path(), closed);
    const auto ending = "/" + file_name(run) + "/control";
    if (target.ends_with(ending) || target.ends_with(ending + " (deleted)")) return file->path();
  }
  return started_with;
}

}  // namespace

LostWrappers::LostWrappers(const BackendSettings& settings, const RunFolders& folders, EventLoop& loop, Ended ended)
    : folders_(folders),
      loop_(loop),
      ended_(std::move(ended)),
      identity_(settings.signatures != nullptr ? to_hex(settings.signatures->identity()) : ""),
      patience_s_(static_cast<int>(seconds(settings.grace)) + 10),
      lock_(open_folder(folders.root())) {
  ::flock(lock_.get(), LOCK_SH);  // blocks only briefly: other daemons just test the lock
}

std::string LostWrappers::mark() const {
  return identity_.empty() ? "" : std::string(site_mark) + "=" + identity_;
}

// Wrappers of release 0.5.0 and older lack the site's variable, so the path of their control folder decides. The path
// counts only in our own pid namespace, because a container may use the same path for another site.
bool LostWrappers::is_of_this_site(pid_t pid, const std::string& control_folder) const {
  const ProcessEnvironment environment(pid);
  if (const auto site = environment.value_of(site_mark); !site.empty()) return site == identity_;
  return control_folder.starts_with(folders_.root() + "/") &&
         is_same_inode(path_in_proc(pid, "ns/pid"), "/proc/self/ns/pid");
}

std::vector<RunKey> LostWrappers::find(const std::function<bool(const RunKey&)>& is_watched) {
  std::vector<RunKey> found;
  for (const auto& [pid, folder] : wrappers_on_machine()) {
    const auto run = parse_run_file_name(std::filesystem::path(folder).parent_path().filename().string());
    const auto facts = process_facts(pid);
    if (!run || !facts || is_watched(*run) || !is_of_this_site(pid, folder)) continue;
    const auto control = open_control_folder(pid, folder, *run);
    if (is_same_inode(control, folders_.control_of(*run))) continue;
    found.push_back(*run);
    Wrapper wrapper{.process = {pid, facts->start_ticks, read_boot_id()},
                    .runs_folder = open_folder(control + "/../..")};
    if (wrappers_.try_emplace(*run, std::move(wrapper)).second)
      loop_.post_later([this, key = *run] { look_again(key); });
  }
  return found;
}

// Tests the lock on the wrapper's folder of runs. Any failure to take it counts as a living daemon, to be safe.
bool LostWrappers::has_other_daemon(const Wrapper& wrapper) const {
  const auto& folder = wrapper.runs_folder;
  if (!folder.valid() || is_same_inode(path_of_descriptor(folder), path_of_descriptor(lock_))) return false;
  if (::flock(folder.get(), LOCK_EX | LOCK_NB) != 0) return true;
  ::flock(folder.get(), LOCK_UN);
  return false;
}

bool LostWrappers::stop(const RunKey& run) {
  auto& wrapper = wrappers_.at(run);
  if (wrapper.seconds_stopping >= 0) return true;
  if (has_other_daemon(wrapper)) return false;
  wrapper.seconds_stopping = 0;
  ProcessHandle(wrapper.process).signal(stop_signal, static_cast<int>(StopRequest::cancelled));
  return true;
}

// Runs every second. A wrapper without its folder may never finish, so it is killed patience_s_ after the stop request.
void LostWrappers::look_again(const RunKey& run) {
  auto& wrapper = wrappers_.at(run);
  const bool is_stopping = wrapper.seconds_stopping >= 0;
  if (!ProcessHandle(wrapper.process).valid() || (is_stopping && ++wrapper.seconds_stopping > patience_s_)) {
    if (is_stopping) kill_remnants({.run = file_name(run), .wrapper = wrapper.process, .cgroups = {}});
    wrappers_.erase(run);
    return ended_(run);
  }
  wrapper.seconds_alone = has_other_daemon(wrapper) ? 0 : wrapper.seconds_alone + 1;
  if (wrapper.seconds_alone > restart_seconds_max) stop(run);
  loop_.post_later([this, run] { look_again(run); });
}

}  // namespace hansa

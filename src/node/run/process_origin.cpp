#include "src/node/run/process_origin.hpp"

#include <fcntl.h>
#include <signal.h>

#include <algorithm>
#include <charconv>
#include <filesystem>
#include <sstream>

#include "src/node/run/run_files.hpp"
#include "src/node/run/start_claim.hpp"

namespace hansa {
namespace {

std::optional<std::uint64_t> number_after(std::string_view mark, std::string_view text) {
  const auto at = text.find(mark);
  std::uint64_t number = 0;
  if (at == text.npos) return std::nullopt;
  const auto read = std::from_chars(text.data() + at + mark.size(), text.data() + text.size(), number);
  return read.ec == std::errc() ? std::optional(number) : std::nullopt;
}

std::string read_kernel_file(const std::string& path) {
  const Fd file(::open(path.c_str(), O_RDONLY | O_CLOEXEC));
  char text[4096];
  const auto size = ::read(file.get(), text, sizeof text);
  return {text, static_cast<std::size_t>(std::max<ssize_t>(size, 0))};
}

// Reads the job's number from the title "slurmstepd: [1042.0]". Any process can take that title, so only root's counts.
std::uint64_t job_of_step_daemon(pid_t pid, const std::string& root = "") {
  constexpr std::string_view title = "slurmstepd: [";
  const auto folder = root + "/proc/" + std::to_string(pid);
  const auto words = read_kernel_file(folder + "/cmdline");
  if (!words.starts_with(title) || number_after("\nUid:\t", read_kernel_file(folder + "/status")) != 0u) return 0;
  return number_after(title, words).value_or(unknown_slurm_job);
}

// Since Slurm 26.05 a job's cgroup is named by an id that does not hold the job's number, as in
// "0::/system.slice/slurmstepd.scope/s5K1KKYAYG5D00/step_0/user/task_0". The step's daemon is in "step_0/slurm".
std::uint64_t job_of_step_cgroup(std::string_view line, const std::string& root) {
  const auto step = line.find("/step_");
  if (step == std::string_view::npos) return unknown_slurm_job;
  const std::string group(line.substr(0, line.find('/', step + 1)).substr(line.find('/')));
  std::istringstream members(read_kernel_file(root + "/sys/fs/cgroup" + group + "/slurm/cgroup.procs"));
  for (pid_t member = 0; members >> member;) {
    if (const auto job = job_of_step_daemon(member, root)) return job;
  }
  return unknown_slurm_job;
}

bool has_guest_marks(const std::string& runs) {
  std::error_code error;
  for (std::filesystem::directory_iterator entry(runs, error), end; !error && entry != end; entry.increment(error)) {
    if (entry->path().filename().string().starts_with(".guest-")) return true;
  }
  return error && error != std::errc::no_such_file_or_directory;
}

std::string guest_mark(const std::string& runs, std::uint64_t job) {
  return runs + "/.guest-" + std::to_string(job);
}

}  // namespace

std::string read_process_file(pid_t pid, const char* name) {
  return read_kernel_file("/proc/" + std::to_string(pid) + "/" + name);
}

// If an ancestor exits during the walk, the process is reparented, so the walk starts again.
std::optional<std::vector<pid_t>> ancestors_of(pid_t pid) {
  constexpr int steps_max = 1'000;
  std::vector<pid_t> ancestors;
  for (int step = 0; step < steps_max; ++step) {
    const auto at = ancestors.empty() ? pid : ancestors.back();
    if (const auto facts = process_facts(at)) {
      if (facts->parent == 0) return ancestors;
      ancestors.push_back(facts->parent);
      continue;
    }
    if (ancestors.empty()) break;
    if (::kill(at, 0) != 0 && errno == EPERM) return ancestors;  // another user's, under hidepid
    ancestors.clear();
  }
  return std::nullopt;
}

// Skips cgroups below user@.service, because a user can give those any name, including one that looks like Slurm's.
std::uint64_t slurm_job_in_cgroups(std::string_view cgroups, const std::string& root) {
  while (!cgroups.empty()) {
    const auto line = cgroups.substr(0, cgroups.find('\n'));
    cgroups.remove_prefix(std::min(line.size() + 1, cgroups.size()));
    if (line.find("slurm") == line.npos || line.find("/user@") != line.npos) continue;
    const auto above_steps = line.substr(0, line.find("/step_"));
    if (const auto job = number_after("/job_", above_steps)) return *job;
    if (above_steps.contains("slurmstepd.scope/")) return job_of_step_cgroup(line, root);
  }
  return 0;
}

std::uint64_t slurm_job_of(pid_t pid, const std::vector<pid_t>& ancestors) {
  for (const auto ancestor : ancestors) {
    if (const auto job = job_of_step_daemon(ancestor)) return job;
  }
  return slurm_job_in_cgroups(read_process_file(pid, "cgroup"));
}

// Replaces the mark of another run, because a Slurm that lost its state reuses job numbers.
void mark_slurm_guest(const std::string& runs, std::uint64_t job, const std::string& run) {
  const auto mark = guest_mark(runs, job);
  std::error_code error;
  if (const auto before = std::filesystem::read_symlink(mark, error); !error && before != run) ::unlink(mark.c_str());
  std::filesystem::create_symlink(run, mark, error);
}

void unmark_slurm_guest(const std::string& runs, std::uint64_t job, const std::string& run) {
  const auto mark = guest_mark(runs, job);
  std::error_code error;
  if (std::filesystem::read_symlink(mark, error) == run) ::unlink(mark.c_str());
}

void remove_stale_guest_marks(const std::string& runs) {
  std::error_code error;
  for (const auto& entry : std::filesystem::directory_iterator(runs, error)) {
    if (entry.path().filename().string().starts_with(".guest-") && !entry.exists(error)) ::unlink(entry.path().c_str());
  }
}

bool is_slurm_guest(const std::string& runs, std::uint64_t job) {
  if (job == unknown_slurm_job) return has_guest_marks(runs);
  return job != 0 && ::access(guest_mark(runs, job).c_str(), F_OK) == 0;
}

}  // namespace hansa

#include "src/backends/shared/run/process_origin.hpp"

#include <fcntl.h>
#include <signal.h>

#include <algorithm>
#include <charconv>
#include <filesystem>

#include "src/backends/shared/run/run_files.hpp"
#include "src/backends/shared/run/start_claim.hpp"

namespace hansa {
namespace {

std::optional<std::uint64_t> number_after(std::string_view mark, std::string_view text) {
  const auto at = text.find(mark);
  std::uint64_t number = 0;
  if (at == text.npos) return std::nullopt;
  const auto read = std::from_chars(text.data() + at + mark.size(), text.data() + text.size(), number);
  return read.ec == std::errc() ? std::optional(number) : std::nullopt;
}

// Its title is "slurmstepd: [1042.0]". Any process can take that title, so only root's counts.
std::uint64_t job_of_step_daemon(pid_t pid) {
  constexpr std::string_view title = "slurmstepd: [";
  const auto words = read_process_file(pid, "cmdline");
  if (!words.starts_with(title) || number_after("\nUid:\t", read_process_file(pid, "status")) != 0u) return 0;
  return number_after(title, words).value_or(0);
}

std::string guest_mark(const std::string& runs, std::uint64_t job) {
  return runs + "/.guest-" + std::to_string(job);
}

}  // namespace

std::string read_process_file(pid_t pid, const char* name) {
  const auto path = "/proc/" + std::to_string(pid) + "/" + name;
  const Fd file(::open(path.c_str(), O_RDONLY | O_CLOEXEC));
  char text[4096];
  const auto size = ::read(file.get(), text, sizeof text);
  return {text, static_cast<std::size_t>(std::max<ssize_t>(size, 0))};
}

// Where an ancestor ends during the walk, the process has new ones.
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

// Users name the groups below their own systemd as they like.
std::uint64_t slurm_job_in_cgroups(std::string_view cgroups) {
  while (!cgroups.empty()) {
    const auto line = cgroups.substr(0, cgroups.find('\n'));
    cgroups.remove_prefix(std::min(line.size() + 1, cgroups.size()));
    if (line.find("slurm") == line.npos || line.find("/user@") != line.npos) continue;
    if (const auto job = number_after("/job_", line)) return *job;
  }
  return 0;
}

std::uint64_t slurm_job_of(pid_t pid, const std::vector<pid_t>& ancestors) {
  for (const auto ancestor : ancestors) {
    if (const auto job = job_of_step_daemon(ancestor)) return job;
  }
  return slurm_job_in_cgroups(read_process_file(pid, "cgroup"));
}

// A Slurm that lost its state gives out numbers again.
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
  return job != 0 && ::access(guest_mark(runs, job).c_str(), F_OK) == 0;
}

}  // namespace hansa

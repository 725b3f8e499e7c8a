#include "src/node/shim/job_notice.hpp"

#include <signal.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cstdlib>
#include <filesystem>
#include <iterator>
#include <string>

#include "src/base/os/replace_file.hpp"
#include "src/node/run/notice.hpp"
#include "src/node/run/process_handle.hpp"
#include "src/node/shim/open_saves.hpp"

namespace hansa {
namespace {

// False for the wrapper's helpers, and for tasks that a batch system starts and signals itself.
bool descends_from_group(pid_t pid, pid_t group) {
  for (; pid > 1; pid = process_facts(pid).value_or(ProcessFacts{}).parent) {
    if (::getpgid(pid) == group) return true;
  }
  return false;
}

bool is_in_signal_set(std::string_view key, pid_t pid, int signal) {
  std::string status(small_file_bytes_max, '\0');
  const Fd file(::open(("/proc/" + std::to_string(pid) + "/status").c_str(), O_RDONLY | O_CLOEXEC));
  const auto at = ::read(file.get(), status.data(), status.size()) > 0 ? status.find(key) : std::string::npos;
  return at != std::string::npos && (std::strtoull(&status[at + key.size()], nullptr, 16) >> (signal - 1) & 1) != 0;
}

bool has_handler(pid_t pid, int signal) {
  return is_in_signal_set("\nSigCgt:", pid, signal);
}

bool is_shell(pid_t pid) {
  constexpr std::array shells{"sh", "bash", "dash", "ksh", "zsh", "busybox"};
  std::error_code error;
  const auto program = std::filesystem::read_symlink("/proc/" + std::to_string(pid) + "/exe", error);
  return std::ranges::contains(shells, program.filename().native());
}

// A program that blocks the signal may read it by other means. A shell blocks it only while it starts a command.
bool would_die_of(pid_t pid, int signal) {
  return !has_handler(pid, signal) && !is_in_signal_set("\nSigIgn:", pid, signal) &&
         (!is_in_signal_set("\nSigBlk:", pid, signal) || is_shell(pid));
}

bool would_cut_a_save(const std::vector<ProcessIdentity>& processes, const RunSpec& spec) {
  const std::string folder(spec.variable("HANSA_CHECKPOINT"));
  std::set<std::string> of_dying, of_surviving;
  for (const auto& each : processes)
    (would_die_of(each.pid, spec.notice_signal) ? of_dying : of_surviving).merge(open_saves_of(each.pid, folder));
  return !std::ranges::includes(of_surviving, of_dying);
}

// Slurm's srun answers TERM by killing its tasks, and passes other signals on a second time.
void signal_unless_srun(const ProcessHandle& process, pid_t pid, int signal) {
  if (!process.valid() || is_srun(pid)) return;
  process.signal(signal);
  process.signal(SIGCONT);
}

bool is_at_work(const ProcessIdentity& process) {
  const auto facts = process_facts(process.pid);
  return facts && facts->start_ticks == process.start_ticks && facts->state != 'Z' && facts->state != 'X';
}

}  // namespace

JobNotice::JobNotice(const RunSpec& spec, const RunMarks& marks, pid_t leader, std::int64_t deadline_ms) {
  replace_file(spec.tmp_folder + jobs_notice_file, std::to_string(deadline_ms / 1'000) + "\n",
               {.mode = 0644, .ignores_umask = true});
  const int signal = spec.notice_signal;
  if (signal <= 0) return;
  for (const auto pid : processes_of(marks)) {
    const auto facts = pid != leader && descends_from_group(pid, leader) ? process_facts(pid) : std::nullopt;
    if (facts) processes_.push_back({.pid = pid, .start_ticks = facts->start_ticks, .boot = marks.wrapper.boot});
  }
  std::ranges::copy_if(processes_, std::back_inserter(savers_),
                       [&](const auto& each) { return has_handler(each.pid, signal); });
  // A leader with a handler may save, and then end itself by the same signal.
  was_fatal_ = !has_handler(leader, signal) && std::ranges::all_of(processes_, [&](const auto& each) {
    return !spec.warns_script && would_die_of(each.pid, signal);
  });
  has_cut_a_save_ = !spec.warns_script && would_cut_a_save(processes_, spec);
  // The script gets the signal if it is TERM, asked for, or trapped. It goes first, or it would start its next command.
  if (signal == SIGTERM || spec.warns_script || has_handler(leader, signal))
    signal_unless_srun(ProcessHandle(leader), leader, signal);
  if (spec.warns_script) {
    if (is_srun(leader)) ::kill(leader, signal);
    return;
  }
  for (const auto& each : processes_) signal_unless_srun(ProcessHandle(each), each.pid, signal);
}

bool JobNotice::has_survivors() const {
  return std::ranges::any_of(processes_, is_at_work);
}

bool JobNotice::has_savers() const {
  return std::ranges::any_of(savers_, is_at_work);
}

}  // namespace hansa

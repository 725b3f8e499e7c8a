#include "src/node/shim/idle/activity.hpp"

#include <fcntl.h>
#include <linux/major.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>

#include <algorithm>
#include <filesystem>
#include <set>
#include <utility>

#include "hansa/types/sessions/workspace.hpp"
#include "src/node/accelerators/use_file.hpp"
#include "src/node/shim/use/sampler.hpp"

namespace hansa {
namespace {

// Includes descendants that have left the session and dropped the run's mark, as the logins of sshd do.
std::map<pid_t, ProcessFacts> facts_of_run(const RunMarks& marks) {
  std::map<pid_t, ProcessFacts> all, own;
  std::map<pid_t, std::vector<pid_t>> children;
  for (const auto pid : all_processes()) {
    const auto facts = process_facts(pid).value_or(ProcessFacts{});
    all[pid] = facts;
    children[facts.parent].push_back(pid);
  }
  auto open = processes_of(marks);
  for (open.push_back(marks.wrapper.pid); !open.empty();) {
    const auto pid = open.back();
    open.pop_back();
    if (pid != ::getpid() && own.emplace(pid, all[pid]).second)
      open.insert(open.end(), children[pid].begin(), children[pid].end());
  }
  return own;
}

// Changes in these folders are no sign of use: an untouched tab of JupyterLab stores its layout every ten seconds.
bool holds_state_of_programs(std::string_view path) {
  const auto folders = {"/.config", "/.jupyter", "/.local/share", "/.local/state", "/.vscode-server"};
  return std::ranges::any_of(folders, [path](const char* folder) { return path.ends_with(folder); });
}

}  // namespace

bool Activity::has_worked() {
  auto before = std::exchange(processes_, facts_of_run(marks_));
  const auto wants_to_run = [](const ProcessFacts& facts) { return facts.state == 'R' || facts.state == 'D'; };
  bool is_held_up = false;  // by a crowded machine or a slow disk
  std::uint64_t ticks = 0;
  for (const auto& [pid, now] : processes_) {
    ticks += now.cpu_ticks - std::min(now.cpu_ticks, before[pid].cpu_ticks);
    is_held_up = is_held_up || (pid != marks_.wrapper.pid && wants_to_run(now) && wants_to_run(before[pid]));
  }
  const auto used_us = static_cast<std::int64_t>(ticks) * 1'000'000 / ::sysconf(_SC_CLK_TCK);
  const auto since_us = std::exchange(looked_us_, boottime_us());
  return is_held_up || used_us * 20 >= looked_us_ - since_us || accelerators_are_busy();
}

// A missing or overdue sample counts as busy: the vendor's tool may hang while the job works.
bool Activity::accelerators_are_busy() const {
  constexpr std::int64_t tool_patience_us = 10'000'000;
  if (spec_.variable("HANSA_GPUS") == "0") return false;
  const auto latest = UseReport::read(control_).use.latest;
  const auto age_us = boottime_us() - started_us_ - std::int64_t{latest.at_s} * 1'000'000;
  return latest.cards.empty() || age_us > 2 * sample_period_us(spec_) + tool_patience_us ||
         std::ranges::any_of(latest.cards, [](const CardSample& card) { return card.load_percent != 0; });
}

// The job's terminals, each once. O_PATH avoids opening them: a job chooses its stdin, and the wrapper may be root.
std::vector<Fd> Activity::terminals() const {
  std::vector<Fd> found;
  std::set<std::pair<dev_t, ino_t>> seen;
  for (const auto& [pid, process] : processes_) {
    Fd input(::open(("/proc/" + std::to_string(pid) + "/fd/0").c_str(), O_PATH | O_CLOEXEC));
    struct stat facts {};
    if (::fstat(input.get(), &facts) == 0 && S_ISCHR(facts.st_mode) && major(facts.st_rdev) == UNIX98_PTY_SLAVE_MAJOR &&
        facts.st_uid == (spec_.switch_user ? spec_.uid : ::geteuid()) &&
        seen.emplace(facts.st_dev, facts.st_ino).second)
      found.push_back(std::move(input));
  }
  return found;
}

// Linux updates a terminal's atime only once in each span of eight seconds, so round up to the end of that span.
std::int64_t Activity::last_input() const {
  std::int64_t last_s = 0;
  for (const auto& terminal : terminals()) {
    if (struct stat facts{}; ::fstat(terminal.get(), &facts) == 0)
      last_s = std::max<std::int64_t>(last_s, facts.st_atim.tv_sec | 7);
  }
  return (std::min(last_s, wall_ms() / 1'000) + 1) * 1'000;
}

void Activity::tell_terminals(std::string_view text) const {
  for (const auto& terminal : terminals()) {
    const auto path = "/proc/self/fd/" + std::to_string(terminal.get());
    const Fd output(::open(path.c_str(), O_WRONLY | O_NOCTTY | O_NONBLOCK | O_CLOEXEC));
    [[maybe_unused]] const auto written = ::write(output.get(), text.data(), text.size());
  }
}

std::int64_t Activity::last_change() const {
  namespace files = std::filesystem;
  std::int64_t last = 0;
  const auto top = spec_.work_folder + "/" + workspace_folder;
  std::error_code error;
  if (files::is_symlink(top, error)) return last;
  for (files::recursive_directory_iterator at(top, files::directory_options::skip_permission_denied, error), end;
       !error && at != end; at.increment(error)) {
    if (holds_state_of_programs(at->path().native()))
      at.disable_recursion_pending();
    else if (struct stat facts{}; ::lstat(at->path().c_str(), &facts) == 0)
      last = std::max<std::int64_t>(last, facts.st_ctim.tv_sec * 1'000 + facts.st_ctim.tv_nsec / 1'000'000);
  }
  return last;
}

}  // namespace hansa

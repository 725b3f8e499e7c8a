#include "src/node/shim/remnants.hpp"

#include <dirent.h>
#include <fcntl.h>
#include <signal.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <algorithm>
#include <charconv>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <memory>

#include "src/node/run/process_handle.hpp"
#include "src/node/shim/run_cgroups.hpp"

namespace hansa {
namespace {

// Files of /proc and cgroups have no size beforehand.
std::string read_stream(const std::string& path) {
  std::string text;
  const Fd file = open_patiently([&] { return ::open(path.c_str(), O_RDONLY | O_CLOEXEC); });
  char piece[16384];
  while (file.valid()) {
    const auto count = ::read(file.get(), piece, sizeof piece);
    if (count <= 0) break;
    text.append(piece, static_cast<std::size_t>(count));
  }
  return text;
}

bool in_cgroups(pid_t pid, const std::vector<CgroupPlan>& plans) {
  const auto number = std::to_string(pid);
  return std::any_of(plans.begin(), plans.end(), [&](const CgroupPlan& plan) {
    const auto members = "\n" + read_stream(plan.folder + "/cgroup.procs");
    return members.find("\n" + number + "\n") != members.npos;
  });
}

// A session keeps its number while it has members. If the number is a process now that is not the wrapper, the old
// session is empty.
bool session_may_live(const ProcessIdentity& wrapper) {
  if (wrapper.boot != read_boot_id()) return false;
  const auto facts = process_facts(wrapper.pid);
  return !facts || facts->start_ticks == wrapper.start_ticks;
}

bool belongs(pid_t pid, const RunMarks& marks, bool by_session) {
  const auto facts = process_facts(pid);
  if (!facts || facts->state == 'Z' || facts->state == 'X') return false;
  if (by_session && facts->session == marks.wrapper.pid) return true;
  if (by_session && facts->start_ticks < marks.wrapper.start_ticks) return false;  // older than the run
  return (!marks.run.empty() && ProcessEnvironment(pid).value_of(run_mark) == marks.run) ||
         in_cgroups(pid, marks.cgroups);
}

// The handle is taken first and what it names judged afterwards, so that a reused number is not killed.
bool kill_if_it_belongs(pid_t pid, const RunMarks& marks, bool by_session) {
  if (pid == ::getpid() || !belongs(pid, marks, by_session)) return false;
  const ProcessHandle handle(pid);
  if (!handle.valid() || !belongs(pid, marks, by_session)) return false;
  handle.signal(SIGKILL);
  handle.await_end();
  return true;
}

}  // namespace

ProcessEnvironment::ProcessEnvironment(pid_t pid)
    : text_('\0' + read_stream("/proc/" + std::to_string(pid) + "/environ")) {}

std::string_view ProcessEnvironment::value_of(std::string_view name) const {
  const auto at = text_.find('\0' + std::string(name) + "=");
  return at == std::string::npos ? "" : &text_[at + name.size() + 2];
}

bool is_srun(pid_t pid) {
  const auto name = read_stream("/proc/" + std::to_string(pid) + "/comm");
  return name == "srun\n" || name == "hansa-srun\n";
}

std::vector<pid_t> all_processes() {
  const bool has_session = ::getsid(0) > 0;
  std::vector<pid_t> pids;
  auto* opened = ::opendir("/proc");
  while (opened == nullptr && paused_for_descriptors(errno)) opened = ::opendir("/proc");
  const std::unique_ptr<DIR, int (*)(DIR*)> folder(opened, ::closedir);
  while (const dirent* entry = folder ? ::readdir(folder.get()) : nullptr) {
    pid_t pid = 0;
    const auto* end = entry->d_name + std::strlen(entry->d_name);
    if (std::from_chars(entry->d_name, end, pid).ptr != end || pid <= 0) continue;
    if ((!has_session || ::getsid(pid) != 0) && ::kill(pid, 0) == 0) pids.push_back(pid);
  }
  return pids;
}

std::vector<pid_t> processes_of(const RunMarks& marks) {
  const bool by_session = session_may_live(marks.wrapper);
  auto pids = all_processes();
  std::erase_if(pids, [&](pid_t pid) { return pid == ::getpid() || !belongs(pid, marks, by_session); });
  return pids;
}

// The wrapper adopts orphans, so all of a run lies below it. Only some kernels tell of children.
std::vector<pid_t> processes_below(const RunMarks& marks) {
  if (!std::ifstream("/proc/thread-self/children")) return processes_of(marks);
  std::vector<pid_t> pids{marks.wrapper.pid};
  for (std::size_t next = 0; next < pids.size(); ++next) {
    std::error_code gone;
    std::filesystem::directory_iterator thread("/proc/" + std::to_string(pids[next]) + "/task", gone);
    for (; !gone && thread != std::filesystem::directory_iterator(); thread.increment(gone)) {
      std::ifstream children(thread->path() / "children");
      for (pid_t child = 0; children >> child;) pids.push_back(child);
    }
  }
  pids.erase(pids.begin());
  return pids;
}

std::vector<pid_t> search_for_children() {
  auto pids = all_processes();
  std::erase_if(pids, [](pid_t pid) { return process_facts(pid).value_or(ProcessFacts{}).parent != ::getpid(); });
  return pids;
}

void signal_some(const RunMarks& marks, int signal, const std::function<bool(pid_t)>& is_wanted) {
  const bool by_session = session_may_live(marks.wrapper);
  for (const auto pid : processes_of(marks)) {
    const ProcessHandle handle(pid);
    if (handle.valid() && belongs(pid, marks, by_session) && is_wanted(pid)) handle.signal(signal);
  }
}

std::size_t kill_remnants(const RunMarks& marks) {
  const bool by_session = session_may_live(marks.wrapper);
  std::size_t killed = 0;
  for (bool found = true; found;) {
    found = false;
    for (const auto pid : all_processes()) {
      if (!kill_if_it_belongs(pid, marks, by_session)) continue;
      found = true;
      ++killed;
    }
  }
  remove_cgroups(marks.cgroups);
  return killed;
}

}  // namespace hansa

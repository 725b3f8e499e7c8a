#include "src/node/shim/limits/limit_watch.hpp"

#include <sys/resource.h>
#include <sys/utsname.h>

#include <cctype>
#include <cstring>
#include <filesystem>

#include "src/node/shim/run_cgroups.hpp"

namespace hansa {
namespace {

const CgroupPlan* cgroup_of_processes(const RunSpec& spec) {
  for (const auto& plan : spec.cgroups) {
    for (const auto& [file, value] : plan.settings)
      if (file == "pids.max") return &plan;
  }
  return nullptr;
}

// Counts the threads in the job's own /proc. The link count of a folder PID/task is its number of threads plus two.
std::int64_t threads_beside(pid_t leader) {
  std::int64_t count = 0;
  std::error_code error;
  const auto proc = "/proc/" + std::to_string(leader) + "/root/proc";
  for (std::filesystem::directory_iterator entry(proc, error), end; !error && entry != end; entry.increment(error)) {
    struct stat threads {};
    const bool is_process = std::isdigit(static_cast<unsigned char>(entry->path().filename().native().front())) != 0;
    if (is_process && ::stat((entry->path() / "task").c_str(), &threads) == 0)
      count += static_cast<std::int64_t>(threads.st_nlink) - 2;
  }
  return count;
}

}  // namespace

bool LimitWatch::has_too_many_processes(pid_t leader) const {
  if (spec_.limits.processes_max == 0) return false;
  if (const auto* plan = cgroup_of_processes(spec_)) return cgroup_number(plan->folder + "/pids.events", "max ") > 0;
  return spec_.isolation.own_processes && threads_beside(leader) > spec_.limits.processes_max;
}

bool LimitWatch::must_end(pid_t leader) {
  constexpr std::int64_t patience_us = 5'000'000;
  if (!passed_.empty()) return boottime_us() - passed_at_us_ > patience_us;
  if (!spec_.launch.idle_s) passed_ = disk_.why_full();
  if (passed_.empty() && disk_.has_lost_writes()) passed_ = ReasonCode::disk_full;
  if (passed_.empty() && has_too_many_processes(leader))
    passed_ = {ReasonCode::process_limit_of_site, {{"most", spec_.limits.processes_max}}};
  passed_at_us_ = boottime_us();
  return false;
}

void LimitWatch::blame(RunStatus& status) const {
  if (passed_.empty()) return;
  status.ending = passed_.code == ReasonCode::process_limit_of_site ? RunEnding::process_limit : RunEnding::disk_limit;
  if (passed_.code == ReasonCode::disk_full) status.ending = RunEnding::machine_restarted;
  status.reason = passed_;
}

// RLIMIT_NPROC counts per user namespace from Linux 5.14 on. On older kernels, or with a root wrapper, it would count
// the account's other jobs too. It is set 16 too high, so that LimitWatch can see the job exceed its limit.
void limit_processes(const RunSpec& spec) {
  if (spec.limits.processes_max == 0 || !spec.isolation.own_processes || spec.switch_user || cgroup_of_processes(spec))
    return;
  utsname kernel{};
  if (::uname(&kernel) != 0 || ::strverscmp(kernel.release, "5.14") < 0) return;
  const auto most = static_cast<rlim_t>(spec.limits.processes_max) + 16;
  const rlimit limit{most, most};
  ::setrlimit(RLIMIT_NPROC, &limit);
}

}  // namespace hansa

#include "src/node/shim/memory_kills.hpp"

#include <algorithm>

#include "src/node/shim/run_cgroups.hpp"

namespace hansa {
namespace {

// Whether the OOM killer picks the exec first. That is unsure if the job inherited a positive oom_score_adj.
bool is_killed_before_job(pid_t exec) {
  constexpr std::int64_t highest_adjustment = 1000;
  return cgroup_number("/proc/" + std::to_string(exec) + "/oom_score_adj") == highest_adjustment &&
         cgroup_number("/proc/self/oom_score_adj") <= 0;
}

}  // namespace

// Takes the largest count, not the sum: the count of the systemd scope includes the cgroups below it.
std::int64_t MemoryKills::count() const {
  auto kills = scope_.empty() ? 0 : cgroup_number(scope_ + "/memory.events", "oom_kill ");
  for (const auto& plan : cgroups_) {
    if (!plan.oom_file.empty()) kills = std::max(kills, cgroup_number(plan.folder + "/" + plan.oom_file, "oom_kill "));
  }
  return kills;
}

void MemoryKills::exec_survived(pid_t exec, bool command_was_killed) {
  const auto before = kills_before_.extract(exec);
  if (!before) return;
  const bool accounts_for_all = is_killed_before_job(exec);
  if (!accounts_for_all && !command_was_killed) return;
  for (auto serial = count(); serial > before.mapped(); --serial) {
    if (kills_of_shells_.insert(serial).second && !accounts_for_all) break;
  }
}

Reason MemoryKills::of_job(bool was_killed) const {
  if (!was_killed && std::ssize(kills_of_shells_) >= count()) return {};
  return why_killed_for_memory(scope_, cgroups_, was_killed);
}

}  // namespace hansa

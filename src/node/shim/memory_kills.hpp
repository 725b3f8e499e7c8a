// MemoryKills: tells whether the kernel killed one of the job's own programs for memory, or only a user's shell.
//
// A shell shares the job's cgroup, and the kernel counts kills without naming the victims. A kill is attributed to a
// shell if it happened while the shell's exec (exec/exec_server.hpp) was open, and one of these holds:
// - The exec survived, although the kernel would have killed it before any program of the job.
// - The exec's command ended by SIGKILL. This accounts for one kill.
#pragma once

#include <sys/types.h>

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "hansa/types/reason.hpp"
#include "src/node/run/run_view.hpp"

namespace hansa {

class MemoryKills {
 public:
  MemoryKills(std::string scope, std::vector<CgroupPlan> cgroups)
      : scope_(std::move(scope)), cgroups_(std::move(cgroups)) {}

  // All kills so far, of shells and of the job.
  std::int64_t count() const;

  void exec_opened(pid_t exec, std::int64_t kills_before) { kills_before_[exec] = kills_before; }
  // Attributes kills to this exec's shell, by the rules above. Call it before the exec is reaped, or at the job's end.
  void exec_survived(pid_t exec, bool command_was_killed);
  void exec_killed(pid_t exec) { kills_before_.erase(exec); }

  // Empty if no program of the job was killed for memory. Pass whether the job's script ended by SIGKILL.
  Reason of_job(bool was_killed) const;

 private:
  std::string scope_;
  std::vector<CgroupPlan> cgroups_;
  std::map<pid_t, std::int64_t> kills_before_;  // by open exec
  std::set<std::int64_t> kills_of_shells_;      // their serial numbers, since two execs may see the same kill
};

}  // namespace hansa

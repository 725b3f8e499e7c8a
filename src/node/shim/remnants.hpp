// What a killed wrapper left behind. The job's leader dies with its wrapper, but what the leader had started goes on,
// as orphans of another's; it is known by the wrapper's session, by the run's mark in its environment, and by its
// cgroup.
#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "src/node/run/run_spec.hpp"
#include "src/node/run/start_claim.hpp"

namespace hansa {

struct RunMarks {
  std::string run;          // the run folder's name
  ProcessIdentity wrapper;  // which led the session
  std::vector<CgroupPlan> cgroups;
};

// That a process was started with; empty when it is gone.
class ProcessEnvironment {
 public:
  explicit ProcessEnvironment(pid_t pid);
  // Empty when it has no such variable.
  std::string_view value_of(std::string_view name) const;

 private:
  std::string text_;
};

bool is_srun(pid_t pid);

// Those that take our signals, without the kernel's threads: these have no session and are most of a node's processes.
std::vector<pid_t> all_processes();
// Those that live now, without the caller.
std::vector<pid_t> processes_of(const RunMarks& marks);
// The descendants of the wrapper, without a look at the machine's other processes.
std::vector<pid_t> processes_below(const RunMarks& marks);
// Sends a signal to those of them that are wanted.
void signal_some(const RunMarks& marks, int signal, const std::function<bool(pid_t)>& is_wanted);

// Kills until nothing is found; returns how many it killed. Removes the cgroups.
std::size_t kill_remnants(const RunMarks& marks);

// By a look at every process, for kernels that list no children.
std::vector<pid_t> search_for_children();

}  // namespace hansa

// A guest's limits on this machine, which plays all of its nodes.
#include <algorithm>
#include <fstream>

#include "src/backends/process/run_supervisor.hpp"
#include "src/backends/shared/guests/guest_shares.hpp"

namespace hansa {

static double processes_of_machine() {
  double numbers = 32'768, threads = 32'768;
  std::ifstream("/proc/sys/kernel/pid_max") >> numbers;
  std::ifstream("/proc/sys/kernel/threads-max") >> threads;
  return std::min(numbers, threads);
}

// Gives a guest a memory limit if its allocation has none. That happens if the pool declares no memory, or if the job
// became a guest while it waited.
void RunSupervisor::complete_memory(StartRun& command) const {
  auto& taken = command.allocation.per_node;
  const auto pool = std::ranges::find(settings_.pools, command.allocation.pool, &Pool::name);
  if (taken.memory_mib > 0 || !is_bounded(command) || pool == settings_.pools.end()) return;
  auto node = pool->per_node;
  if (node.memory_mib == 0)
    node.memory_mib = static_cast<std::uint64_t>(::sysconf(_SC_PHYS_PAGES) * ::sysconf(_SC_PAGESIZE)) >> 20;
  const auto of_home = memory_share(command.request->resources.home_node, taken);
  taken.memory_mib = std::max(memory_share(node, taken), std::min(of_home, node.memory_mib));
}

Status RunSupervisor::bound_guest(const StartRun& command, RunSpec& spec) const {
  if (!is_bounded(command)) return success();
  if (auto bounded = guest_room_.bound(command, spec); !bounded) return bounded;
  spec.limits.disk_formatter = disk_formatter_;
  NodeResources taken;
  for (auto nodes = command.allocation.nodes.size(); nodes > 0; --nodes) taken += command.allocation.per_node;
  const auto of_machine = share_of_site(command.allocation, settings_.pools) * processes_of_machine() / 2;
  const auto most =
      own_.processes_max > 0 ? own_.processes_max : process_share(taken, static_cast<std::uint64_t>(of_machine));
  spec.limits.processes_max = own_.limits ? static_cast<std::int64_t>(most) : 0;
  return success();
}

}  // namespace hansa

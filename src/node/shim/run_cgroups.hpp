// The cgroups of one run, made before its job starts and removed when nothing of it is left.
#pragma once

#include <string>
#include <vector>

#include "hansa/types/reason.hpp"
#include "src/node/run/run_spec.hpp"

namespace hansa {

bool write_cgroup_file(const std::string& path, const std::string& value);
// The number after `label` at the start of a line; `otherwise` without one.
std::int64_t cgroup_number(const std::string& path, const std::string& label = "", std::int64_t otherwise = 0);

// In a scope that systemd made for this run: moves the calling process out of the way of the job's own cgroup. Empty
// when all is well, else what went wrong.
Reason divide_scope(const std::string& scope, const std::vector<CgroupPlan>& plans);
// Empty when all were made, else what went wrong.
Reason make_cgroups(const std::vector<CgroupPlan>& plans);
// Moves the calling process. Called between vfork and exec: nothing but system calls.
bool enter_cgroups(const std::vector<std::string>& process_files);
std::vector<std::string> process_files(const std::vector<CgroupPlan>& plans);
// Why the kernel killed a process of the run: for the run's own limit, or for a shortage outside. Empty: it killed
// none.
// Before Linux 4.13 kills are not counted. Then it was for memory if the job `was_killed` and has reached its limit.
Reason why_killed_for_memory(const std::string& scope, const std::vector<CgroupPlan>& plans, bool was_killed = false);
void kill_cgroups(const std::vector<CgroupPlan>& plans);
void remove_cgroups(const std::vector<CgroupPlan>& plans);

}  // namespace hansa

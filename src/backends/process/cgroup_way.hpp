// Which cgroups (v2) a daemon may use for its jobs, and the names of what it has made there.
//
// Each cgroup has one manager. Under systemd the daemon leaves its own service's group alone: systemd can't start a
// service again whose group still hands controllers down to running jobs. It asks systemd for a scope for each run
// instead, outside the service. Without systemd, the group that the daemon was started in is the daemon's to divide.
// The root group belongs to the machine.
#pragma once

#include <sys/types.h>

#include <cstdint>
#include <string>

namespace hansa {

struct DaemonPlace {
  bool under_systemd = false;  // systemd manages this machine
  uid_t user = 0;
  std::string group;           // its cgroup, as in /proc/self/cgroup
  bool in_root_group = false;  // `group` is the machine's root cgroup
  std::string runtime_folder;  // XDG_RUNTIME_DIR
};

struct CgroupWay {
  std::string manager;  // set if systemd makes a scope for each run: its socket
  std::string group;    // set if the daemon divides its own cgroup: that group
  std::string why_not;  // set if neither is possible: the reason
};
CgroupWay choose_cgroup_way(const DaemonPlace& place);

// All scopes are in this slice, so that an operator can limit all jobs together.
inline constexpr const char* jobs_slice = "hansa.slice";
std::string scope_name(const std::string& run);

// The cpu.weight that matches a nice value. A nice value has an effect only among the processes of one cgroup.
std::uint64_t cpu_weight_of(std::uint32_t nice);

// The subgroup into which the daemon moves itself when it divides its cgroup. A divided cgroup may hold no process.
inline constexpr const char* daemon_group = "hansad-process";

}  // namespace hansa

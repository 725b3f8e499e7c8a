// RunView: the one description of what a job sees. The wrapper builds a job's namespaces from it, with or without an
// image, and the Kubernetes backend a pod's manifest.
#pragma once

#include <sys/types.h>

#include <array>
#include <cstdint>
#include <string>
#include <vector>

#include "src/node/run/isolation.hpp"
#include "src/node/run/run_cards.hpp"
#include "src/node/run/run_limits.hpp"
#include "src/node/run/run_mounts.hpp"

namespace hansa {

// The host's folders that a guest's own root shows, read-only. Those in /var are targets of links in /etc and /usr.
inline constexpr std::array guest_system_folders{"/bin",
                                                 "/etc",
                                                 "/lib",
                                                 "/lib32",
                                                 "/lib64",
                                                 "/libx32",
                                                 "/sbin",
                                                 "/sys",
                                                 "/usr",
                                                 "/var/cache/fontconfig",
                                                 "/var/lib/ca-certificates",
                                                 "/var/lib/ghostscript",
                                                 "/var/lib/texmf"};

// One cgroup that the wrapper makes for its run, in one hierarchy, and removes afterwards.
struct CgroupPlan {
  std::string folder;
  std::vector<std::pair<std::string, std::string>> settings;  // file, value; in this order
  std::string oom_file;  // where this hierarchy counts what the OOM killer killed; empty for none
};

struct RunView {
  // Root and mounts. The root is `mounts.image`, else its own (`isolation.own_root`), else the host's.
  RunMounts mounts;
  std::vector<std::string> hidden;  // what the job is not shown, except its own folders
  std::vector<std::string> shown;   // further paths that it is shown, even below hidden ones

  // Account. Its name is `mounts.user`.
  bool switch_user = false;
  bool stays_root = false;  // only in a pod whose template allows it
  uid_t uid = 0;
  gid_t gid = 0;
  std::vector<gid_t> groups;
  std::string account_home;

  RunIsolation isolation;
  RunCards cards;
  // The wrapper fills these in on its node: devices to omit from /dev, and devices that the job's user must open.
  std::vector<std::string> absent_devices;
  std::vector<std::string> opened_devices;
  std::string hosts;  // further lines for its /etc/hosts

  std::vector<CgroupPlan> cgroups;
  std::int64_t disk_bytes_max = 0;  // 0: none
  RunLimits limits;
};

}  // namespace hansa

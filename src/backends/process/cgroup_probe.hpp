// Which limits this machine's cgroups let us set, found out by trying.
//
// A machine has cgroups v2, v1, or both, mounted anywhere. In v2, cgroup_way.hpp says whose groups they are. What v2
// does not offer is looked for in the hierarchies of v1, where a slice is made below the daemon's own group. What works
// is used and said; what doesn't is left out.
#pragma once

#include <string>
#include <vector>

#include "hansa/types/resources.hpp"
#include "src/node/run/run_spec.hpp"

namespace hansa {

struct LimitChoice {
  bool enabled = true;
  std::uint32_t processes_max = 0;
  bool cpu_quota = false;
  std::uint32_t nice = 0;
  bool bounds_guests = false;

  bool counts_processes() const { return processes_max > 0 || bounds_guests; }
};

// One hierarchy in which this site has a slice.
struct CgroupSlice {
  std::string folder;      // its runs' groups are made below it
  bool in_scopes = false;  // by systemd, which owns the folder
  std::string divided;     // the group that hansad has divided for it, and left (cgroup_way.hpp)
  bool unified = false;
  bool memory = false;
  bool swap = false;
  bool processes = false;
  bool cpu = false;

  bool sets_limits() const { return memory || processes || cpu; }
};

class Cgroups {
 public:
  // `site_mark` keeps sites on one machine apart. `shim` is the wrapper program: one is started for a trial.
  static Cgroups probe(const LimitChoice& choice, const std::string& site_mark, const std::string& shim);

  // "cgroup v1: memory, pids", or why there are none.
  std::string describe() const;
  // What to set for a run on this allocation, all of whose nodes this machine plays. Nothing when nothing is limited.
  std::vector<CgroupPlan> plan(const std::string& run, const Allocation& allocation,
                               const RunLimits& of_guest = {}) const;
  // The socket of the systemd that makes a scope for each run, and the run's cgroup there. Empty: none does.
  const std::string& scope_manager() const { return scope_manager_; }
  std::string scope_of(const std::string& run) const;
  void remove_slices() const;  // those that are empty

 private:
  CgroupSlice probe_unified(const std::string& mount, const std::string& site_mark, const std::string& shim);
  CgroupSlice probe_scopes(const std::string& mount, const std::string& manager, const std::string& shim);
  CgroupSlice probe_own_group(const std::string& group, const std::string& site_mark);

  LimitChoice choice_;
  std::vector<CgroupSlice> slices_;
  std::string scope_manager_;
  std::string scopes_folder_;
  std::string why_not_weighted_;  // systemd refused the CPU weight of the jobs
  std::string why_not_;           // v2 lets us set none
};

}  // namespace hansa

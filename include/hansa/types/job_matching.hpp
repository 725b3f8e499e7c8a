// Whether a job meets the criteria of a JobSelector. The daemon decides with these functions, and so does a command
// whose daemon is too old to select.
//
// They leave out `phase`, `source`, `folds_arrays` and `jobs`, which say where to look for jobs.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "hansa/types/api.hpp"

namespace hansa {

// What is known of a job without building its JobView.
struct JobFacts {
  const SiteName& origin;
  const JobId& id;
  const JobRequest& request;
  std::string_view user;
  std::string_view state;
  WallTime submitted;
  WallTime ended;
};

// False if the facts rule the job out. True is the final answer unless needs_view() holds.
bool may_match(const JobSelector& selector, const JobFacts& job);
bool needs_view(const JobSelector& selector);
bool matches(const JobSelector& selector, const JobView& job);

// Whether the selector has no criteria besides `jobs`, `states` and `source`.
bool only_names_jobs(const JobSelector& selector);

// With the process backend, one machine stands in for all nodes. In `nodes`, this word means the daemon's machine.
inline constexpr std::string_view daemons_machine = "localhost";

// The pool in a JobView's `where`, or else `first_asked`, or else "any".
std::string pool_in(std::string_view where, std::string_view first_asked);
// The nodes in a JobView's `where` as a host list of Slurm, such as "taihu-a100-[3,4]". Empty if it names none.
std::string nodes_in(std::string_view where, const std::string& host);
// The state as squeue shows it. Slurm lacks UNKNOWN, and has DEADLINE.
std::string_view slurm_state(std::string_view state, bool missed_deadline, bool host_is_final);
// That state as sacct shows it. Slurm's accounting lacks CONFIGURING and COMPLETING.
std::string_view accounted_state(std::string_view slurm_state);

}  // namespace hansa

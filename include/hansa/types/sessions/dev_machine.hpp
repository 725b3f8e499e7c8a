// How the job of a development machine is told from other jobs with a workspace.
#pragma once

#include "hansa/types/job.hpp"
#include "hansa/types/sessions/workspace_copy.hpp"

namespace hansa {

// The label of hosts that can run a development machine: they keep its packages, and copy its workspace for sbatch.
inline constexpr const char* machine_host_label = workspace_copies_label;

inline bool is_of_dev_machine(const JobRequest& request) {
  return workspace_in(request.volumes) != nullptr &&
         std::ranges::count(request.resources.labels, machine_host_label) > 0;
}

}  // namespace hansa

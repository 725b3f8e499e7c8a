// How the job of a development machine is told from other jobs with a workspace.
#pragma once

#include "hansa/types/job.hpp"
#include "hansa/types/sessions/workspace_copy.hpp"

namespace hansa {

// A development machine needs a host that keeps its packages, and copies its workspace for sbatch. This label says so.
inline constexpr const char* machine_host_label = workspace_copies_label;

inline bool is_of_dev_machine(const JobRequest& request) {
  return workspace_in(request.volumes) != nullptr &&
         std::ranges::count(request.resources.labels, machine_host_label) > 0;
}

}  // namespace hansa

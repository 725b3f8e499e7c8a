// The process backend simulates all nodes of a job on one machine. Each node gets a resolvable name and its devices.
#pragma once

#include "hansa/types/resources.hpp"
#include "src/node/run/run_spec.hpp"

namespace hansa {

// Call this after `spec.hidden` is set, which says whether the job has a private view.
void simulate_nodes(const Allocation& allocation, RunSpec& spec);

}  // namespace hansa

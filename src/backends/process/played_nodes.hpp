// The process backend simulates all nodes of a job on one machine. Each node gets a resolvable name and its devices.
#pragma once

#include "hansa/types/resources.hpp"
#include "src/node/run/run_spec.hpp"

namespace hansa {

// Gives the job's nodes their names and devices. Set `spec.hidden` first: only a private view allows its own names.
void simulate_nodes(const Allocation& allocation, RunSpec& spec);

}  // namespace hansa

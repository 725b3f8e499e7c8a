// One machine plays all nodes of a job. Each of them gets a name that resolves, and its own devices in steps.
#pragma once

#include "hansa/types/resources.hpp"
#include "src/node/run/run_spec.hpp"

namespace hansa {

// Once the spec says whether the job has a view of its own.
void play_nodes(const Allocation& allocation, RunSpec& spec);

}  // namespace hansa

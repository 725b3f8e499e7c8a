// What a site announces of its machines, where its operator has not said otherwise: they are taken to be as this one.
#pragma once

#include <string>
#include <vector>

#include "hansa/types/resources.hpp"

namespace hansa {

// Adds the architecture to the pools, and labels for this release, the C library and the system's Python.
void add_machine_facts(std::vector<Pool>& pools, std::vector<std::string>& labels, bool runs_jobs_here);

}  // namespace hansa

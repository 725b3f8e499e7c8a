// From a run's spec to the layers of its view. The wrapper decides this, because looking at a home folder can hang.
#pragma once

#include "src/node/run/run_spec.hpp"
#include "src/node/shim/root/private_view.hpp"

namespace hansa {

// Makes, in the run's temporary folder, what replaces folders and files of the machine. False with errno set.
bool make_replacements(const RunSpec& spec);

// Call this only after the run's cgroups have been created.
ViewChoice view_of(const RunSpec& spec);

std::vector<std::string> cgroup_mounts();

}  // namespace hansa

// Builds the root of a job's or task's process from the spec's mounts. What the process's private view hides stays
// hidden. The enter_ functions return what went wrong, or an empty text.
#pragma once

#include <string>

#include "src/node/run/run_spec.hpp"
#include "src/node/shim/misses/miss_layer.hpp"

namespace hansa {

// For a job without an image: the host's files or a guest's subset, plus its mounts. Needs root or a user namespace.
std::string enter_host_root(const RunSpec& spec, const MissLayer* misses = nullptr);

// For a job in the published system of its own site. Needs root or a user namespace.
std::string enter_system(const RunSpec& spec, const MissLayer* misses = nullptr);

// Call this as the job's user. Pass `has_layer` if mount_image_layer() has succeeded.
std::string enter_image(const RunSpec& spec, bool has_layer = false);

// Call this as the job's user. It links paths such as ~/project in the job's home to what the job brought from there.
void link_into_home(const RunSpec& spec);

}  // namespace hansa

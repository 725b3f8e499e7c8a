// From a spec's mounts to the root of the process that becomes the job, or a task of it. Within its private view, if it
// has one: what that hides stays hidden. Each returns what went wrong, or an empty text.
#pragma once

#include <string>

#include "src/node/run/run_spec.hpp"

namespace hansa {

// The host's files, or those that a guest is given, and what the job brought. As root, or in a user namespace.
std::string enter_host_root(const RunSpec& spec);

// As the job's user. `has_layer`: mount_image_layer() has worked.
std::string enter_image(const RunSpec& spec, bool has_layer = false);

// As the job's user: "~/project" leads to what it brought from there.
void link_into_home(const RunSpec& spec);

}  // namespace hansa

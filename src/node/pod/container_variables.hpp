// A container starts with the variables of its image, of the operator's template and of the device plugin. Only the pod
// knows them, so it adds them to the job's.
#pragma once

#include <string_view>

#include "src/node/run/run_spec.hpp"

namespace hansa::kubernetes {

// Adds the container's variables to the spec, except those in `spec.inherited`. If the job named no image and runs in
// the pool's default one, all of the job's own values win, and the image's PATH is appended to the job's.
void add_container_variables(char** container, RunSpec& spec);

// Whether the variable describes this pod. A task started from another pod gets this pod's value, not its sender's.
inline bool is_of_this_pod(std::string_view variable) {
  const auto name = variable.substr(0, variable.find('='));
  return name == "HOSTNAME" || name == "HANSA_POD_INDEX" || name == "NVIDIA_VISIBLE_DEVICES" ||
         name == "ASCEND_VISIBLE_DEVICES";
}

}  // namespace hansa::kubernetes

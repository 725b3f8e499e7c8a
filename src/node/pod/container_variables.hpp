// A container starts with the variables of its image, of the operator's template and of the device plugin. Only the pod
// knows them, so it adds them to the job's.
#pragma once

#include <string_view>

#include "src/node/run/run_spec.hpp"

namespace hansa::kubernetes {

// Those that `spec.inherited` names stay the user's. So do all others in a pool's default image, which stands in for a
// host: there the job's PATH only gains the image's folders.
void add_container_variables(char** container, RunSpec& spec);

// Of this pod alone: a task that comes from another takes them from here.
inline bool is_of_this_pod(std::string_view variable) {
  const auto name = variable.substr(0, variable.find('='));
  return name == "HOSTNAME" || name == "HANSA_POD_INDEX" || name == "NVIDIA_VISIBLE_DEVICES" ||
         name == "ASCEND_VISIBLE_DEVICES";
}

}  // namespace hansa::kubernetes

#include "src/backends/kubernetes/pod/container_variables.hpp"

#include <algorithm>

#include "src/backends/kubernetes/link/pod_layout.hpp"

namespace hansa::kubernetes {

// An image's own numbers would name devices that the job does not have.
static bool names_devices_of(const RunSpec& spec, const std::string& name) {
  return name.ends_with("_VISIBLE_DEVICES") &&
         std::ranges::any_of(spec.environment, [&](const std::string& each) { return each.starts_with(name + "="); });
}

void add_container_variables(char** container, RunSpec& spec) {
  const bool has_own_image = !spec.variable("HANSA_IMAGE").empty();
  for (; *container != nullptr; ++container) {
    const std::string variable = *container;
    const auto name = variable.substr(0, variable.find('='));
    const auto value = variable.substr(std::min(variable.size(), name.size() + 1));
    const bool is_hansas = name == "HOME" || name.starts_with("HANSA_") || name.starts_with("SLURM") ||
                           name.starts_with("KUBERNETES_") || std::ranges::count(spec.inherited, name) > 0 ||
                           names_devices_of(spec, name);
    if (name == "PATH" && !is_hansas) {
      spec.set_variable(name, (has_own_image ? in_pod::programs : spec.variable(name)) + ":" + value);
    } else if (is_of_this_pod(name) || (!is_hansas && (has_own_image || spec.variable(name).empty()))) {
      spec.set_variable(name, value);
    }
  }
}

}  // namespace hansa::kubernetes

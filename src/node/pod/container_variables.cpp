#include "src/node/pod/container_variables.hpp"

#include <algorithm>

#include "hansa/types/sessions/workspace.hpp"
#include "src/node/pod_link/pod_layout.hpp"

namespace hansa::kubernetes {

// Whether the job already has this *_VISIBLE_DEVICES variable. An image's value would name devices that the job lacks.
static bool names_devices_of(const RunSpec& spec, const std::string& name) {
  return name.ends_with("_VISIBLE_DEVICES") &&
         std::ranges::any_of(spec.environment, [&](const std::string& each) { return each.starts_with(name + "="); });
}

static bool chooses_locale(const std::string& name) {
  return name == "LANG" || name == "LANGUAGE" || name.starts_with("LC_");
}

void add_container_variables(char** container, RunSpec& spec) {
  const bool has_own_image = !spec.variable("HANSA_IMAGE").empty();
  // Programs that were installed into the job's workspace come before the image's in PATH.
  const bool has_packages = has_own_image && !spec.variable(workspace_variable).empty();
  const auto own_programs = in_pod::programs + (has_packages ? ":" + std::string(workspace_path) + "/.local/bin" : "");
  // The default image must not give a guest another locale than it has at its own site.
  const bool keeps_locale = !has_own_image && spec.variable("HANSA_ORIGIN") != spec.variable("HANSA_SITE");
  for (; *container != nullptr; ++container) {
    const std::string variable = *container;
    const auto name = variable.substr(0, variable.find('='));
    const auto value = variable.substr(std::min(variable.size(), name.size() + 1));
    const bool is_hansas = name == "HOME" || name.starts_with("HANSA_") || name.starts_with("SLURM") ||
                           name.starts_with("KUBERNETES_") || std::ranges::count(spec.inherited, name) > 0 ||
                           names_devices_of(spec, name) || (keeps_locale && chooses_locale(name));
    if (name == "PATH" && !is_hansas) {
      spec.set_variable(name, (has_own_image ? own_programs : spec.variable(name)) + ":" + value);
    } else if (has_packages && !is_hansas && name.starts_with("CONDA_ENVS_")) {  // conda refuses _PATH with _DIRS
      spec.set_variable("CONDA_ENVS_DIRS", spec.variable("CONDA_ENVS_DIRS") + ":" + value);
    } else if (is_of_this_pod(name) || (!is_hansas && (has_own_image || spec.variable(name).empty()))) {
      spec.set_variable(name, value);
    }
  }
}

}  // namespace hansa::kubernetes

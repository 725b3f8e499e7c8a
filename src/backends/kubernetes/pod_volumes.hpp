// Where a run's volumes lie in its pods: in the site's claim, or as copies.
#pragma once

#include <string>

#include "src/backends/kubernetes/pod_plan.hpp"

namespace hansa::kubernetes {

// Adds the volume to the plan, once. Returns the path of `part` of it in the pod; an empty part is all of it.
Result<std::string> place_volume(const StagedVolume& staged, const std::string& part, const SiteName& site,
                                 PodPlan& plan);

// Volumes in the claim are read-only, so no mount point can be made in them. A volume that lacks one is copied instead.
void copy_volumes_without_mount_points(std::vector<Bind>& mounts, PodPlan& plan);

}  // namespace hansa::kubernetes

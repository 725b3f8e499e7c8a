// Where a run's volumes lie in its pods: in the site's claim, or as copies.
#pragma once

#include <string>

#include "src/backends/kubernetes/pod_plan.hpp"

namespace hansa::kubernetes {

// Adds the volume to the plan, once. Returns the path of `part` of it in the pod; an empty part is all of it.
Result<std::string> place_volume(const StagedVolume& staged, const std::string& part, const SiteName& site,
                                 PodPlan& plan);

// Nobody may write to a volume in the claim. So one that lacks the mount point of another mount is copied instead.
void copy_volumes_without_mount_points(std::vector<Bind>& mounts, PodPlan& plan);

}  // namespace hansa::kubernetes

// The objects that a site creates in its cluster. Pods meet the standard "restricted" and hold no token.
#pragma once

#include <string>

#include "src/backends/kubernetes/pod_plan.hpp"
#include "src/backends/kubernetes/programs.hpp"

namespace hansa::kubernetes {

inline constexpr const char* daemon_annotation = "hansa/daemon";
// After the job's own grace: for the checkpoint and the results of a pod that Kubernetes ends.
inline constexpr Duration results_grace = std::chrono::seconds(30);

struct PodIdentity {
  SiteName site;
  std::string name;
  std::size_t index = 0;
  std::string secret = {};
  std::string daemon_address = {};
  std::uint32_t planned_node = 0;
};

Json pod_manifest(const PodPlan& plan, const PodPool& pool, const PodIdentity& pod, const PodPrograms& programs);

// A pod that does nothing, on the node of one that has vanished. A kubelet that takes it up has heard of that too.
Json witness_manifest(const SiteName& site, const std::string& name, const std::string& node, const std::string& image,
                      const PodPool& pool);

Json loader_manifest(const SiteName& site, const PodPrograms& programs);

// "hansa-taihu-1042-5f3a9c21": new each time, so that no pod is taken for an earlier one.
std::string new_pod_prefix(const std::string& job);

}  // namespace hansa::kubernetes

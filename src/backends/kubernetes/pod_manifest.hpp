// The objects that a site creates in its cluster. Pods meet the standard "restricted" and hold no token.
#pragma once

#include <string>

#include "src/backends/kubernetes/pod_plan.hpp"
#include "src/backends/kubernetes/programs.hpp"

namespace hansa::kubernetes {

inline constexpr const char* daemon_annotation = "hansa/daemon";
// Added to the job's grace period, so that a pod that Kubernetes ends can still send its checkpoint and results.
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

// A witness is a pod that does nothing, placed on the node of a pod that was deleted and is silent. A kubelet that
// accepts the witness has also heard of the deletion.
Json witness_manifest(const SiteName& site, const std::string& name, const std::string& node, const std::string& image,
                      const PodPool& pool);

Json loader_manifest(const SiteName& site, const PodPrograms& programs);

// "hansa-taihu-1042-5f3a9c21". The last part is random, so that no pod is mistaken for one of an earlier start.
std::string new_pod_prefix(const std::string& job);

}  // namespace hansa::kubernetes

// The pools of a Kubernetes site, and what the pods of each look like.
#pragma once

#include <string>
#include <vector>

#include "hansa/types/resources.hpp"
#include "src/backends/kubernetes/cluster/api_client.hpp"

namespace hansa::kubernetes {

struct PodPool {
  Pool pool;
  std::string resource;                // of its accelerators: "nvidia.com/gpu"; empty: it has none
  Json selector = Json::object();      // spec.nodeSelector, with kubernetes.io/arch and os
  Json tolerations = Json::array();    // spec.tolerations
  Json pod_template = Json::object();  // the operator's: `metadata` and `spec`
  std::string default_image = {};      // empty: its jobs must bring one
  std::string node_size = {};          // size_of_node(), if the pool was made of nodes; empty: any
};

// The declared pools, or else those of the nodes, or else of the namespace's quota. While the API server does not
// answer: the declared ones, or those that were found last time, which `state_folder` keeps.
Result<std::vector<PodPool>> find_pools(ApiClient& client, const KubernetesSettings& settings,
                                        const std::vector<Pool>& declared, const std::string& state_folder);

}  // namespace hansa::kubernetes

// What the cluster's nodes, pods and quotas mean for the site's pools.
//
// On each node of a pool, the site's runs take what they request. All else that a new pod could not have is one foreign
// use: others' pods, the pods of other pools, a closed node. Quotas limit the pool as a whole.
#pragma once

#include <vector>

#include "hansa/ports/backend.hpp"
#include "src/backends/kubernetes/cluster/cluster_facts.hpp"
#include "src/backends/kubernetes/cluster/pod_pools.hpp"

namespace hansa::kubernetes {

// Pods do not say when they end: those of others are taken to end in about an hour from `now`.
LoadReported cluster_load(const std::vector<PodPool>& pools, const ClusterFacts& facts, Instant now);

}  // namespace hansa::kubernetes

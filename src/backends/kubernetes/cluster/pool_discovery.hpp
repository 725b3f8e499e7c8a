// Pools for a site whose operator declares none: from the cluster's nodes, or from the namespace's quota.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "src/backends/kubernetes/cluster/cluster_facts.hpp"
#include "src/backends/kubernetes/cluster/pod_pools.hpp"

namespace hansa::kubernetes {

std::string cluster_architecture(const Pool& pool);
// The architecture in the pool's selector, as Hansa spells it; empty if it is not known.
std::string_view selected_architecture(const PodPool& pool);

using ApplySettings = std::function<Status(PodPool&)>;

// One pool for each kind of node: its accelerators and their product, its size and its architecture. If all nodes have
// accelerators, jobs without any get pools on the same nodes. `named`: kubernetes.resources.
Result<std::vector<PodPool>> pools_of_nodes(const ClusterFacts& facts, const std::vector<std::string>& named,
                                            const ApplySettings& apply, NamesOfKinds& names, PoolOrigins& origins);
// The pool names of release 0.3.0, for a site that is upgraded. It told neither slices nor Ascend's chips apart.
NamesOfKinds earlier_names(const ClusterFacts& facts, const std::vector<std::string>& named,
                           const ApplySettings& apply);
// One pool for each kind of accelerator in the quota, and one without. The size of their nodes is a guess.
Result<std::vector<PodPool>> pools_of_quota(const ClusterFacts& facts, const std::vector<std::string>& named,
                                            const ApplySettings& apply);

}  // namespace hansa::kubernetes

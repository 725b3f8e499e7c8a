// The resources that the containers of a pool's pods request, and the size that the planner counts for such a pod.
//
// A pod requests its job's share and the pool's overhead, which is what the planner counts. The overhead is what agent
// and sidecars request, less a small part that is taken out of the job's request.
#pragma once

#include "src/backends/kubernetes/cluster/pod_pools.hpp"

namespace hansa::kubernetes {

Demand beside_job(const PodPool& pool);
// How much a pod's limits exceed the size that the planner counts for it.
NodeResources limits_beyond_plan(const PodPool& pool);

void size_pool(const ClusterFacts& facts, PodPool& pool);

Json agent_resources(const PodPool& pool);
Json witness_resources(const PodPool& pool);
Json job_resources(const NodeResources& given, std::uint64_t copied_bytes, const PodPool& pool);

}  // namespace hansa::kubernetes

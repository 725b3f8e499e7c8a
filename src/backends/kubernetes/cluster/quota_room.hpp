// What the namespace's quotas leave for more pods.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "hansa/types/pool_limit.hpp"
#include "src/backends/kubernetes/cluster/cluster_facts.hpp"
#include "src/backends/kubernetes/cluster/pod_pools.hpp"

namespace hansa::kubernetes {

struct QuotaRoom {
  Amounts left;      // by the quota's key, such as "requests.cpu"; a missing key has no limit
  std::string full;  // why even the smallest pod would be refused, in Kubernetes' words; empty: it fits

  // What is left for the job of one more pod; 1e9 for a resource without a limit.
  NodeResources for_job(const std::string& accelerator) const;
};

QuotaRoom quota_room(const ClusterFacts& facts, const PodPool& pool);
// What the quotas would leave if the namespace had no pods.
QuotaRoom whole_quota(const ClusterFacts& facts, const PodPool& pool);
// The quotas as limits for the planner, which counts `own` itself. All other use is assumed to last until `others_end`.
std::vector<PoolLimit> quota_limits(const ClusterFacts& facts, const PodPool& pool, const PoolUse& own,
                                    Instant others_end);
std::vector<PoolCeiling> quota_ceilings(const ClusterFacts& facts, const PodPool& pool);

}  // namespace hansa::kubernetes

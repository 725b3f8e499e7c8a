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
  Amounts left;      // by the quotas' names: "requests.cpu"; what is missing has no limit
  std::string full;  // why not even the smallest pod is taken, in Kubernetes' words; empty: it is

  // For the job of one pod; 1e9 where there is no limit.
  NodeResources for_job(const std::string& accelerator) const;
};

QuotaRoom quota_room(const ClusterFacts& facts, const PodPool& pool);
// If the namespace had no pods.
QuotaRoom whole_quota(const ClusterFacts& facts, const PodPool& pool);
// For the planner. `own` is what it counts itself; all other use of the quotas is expected to last until `others_end`.
std::vector<PoolLimit> quota_limits(const ClusterFacts& facts, const PodPool& pool, const PoolUse& own,
                                    Instant others_end);
// One for each resource that a quota limits.
std::vector<PoolCeiling> quota_ceilings(const ClusterFacts& facts, const PodPool& pool);

}  // namespace hansa::kubernetes

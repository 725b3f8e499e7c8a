// What the namespace's quotas leave for more pods, and how that is dealt out to a pool's nodes.
//
// The planner knows nodes, not quotas. So each node shows only a part of what is free on it, and the parts add up to
// the room in the quota.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "src/backends/kubernetes/cluster/cluster_facts.hpp"
#include "src/backends/kubernetes/cluster/pod_pools.hpp"

namespace hansa::kubernetes {

struct QuotaRoom {
  Amounts left;          // by the quotas' names: "requests.cpu"; what is missing has no limit
  std::string full;      // why not even the smallest pod is taken, in Kubernetes' words; empty: it is
  bool is_used = false;  // so there will be more room later

  // For the jobs of so many pods together; 1e9 where there is no limit.
  NodeResources for_jobs(const std::string& accelerator, std::size_t pods) const;
};

QuotaRoom quota_room(const ClusterFacts& facts, const PodPool& pool);
// Lowers what is `free` on the nodes. Earlier nodes are served first.
void keep_within_quota(const QuotaRoom& room, const PodPool& pool, const std::vector<NodeResources*>& free);

}  // namespace hansa::kubernetes

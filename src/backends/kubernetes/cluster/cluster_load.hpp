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

// The nodes to avoid by name, each with the reason why starts have failed there.
using AvoidedNodes = std::map<std::string, std::string>;
// A key of AvoidedNodes for the nodes that an autoscaler did not add to a declared pool. No real node has such a name.
inline std::string missing_nodes_of(const std::string& pool) {
  return "/" + pool;
}

struct PoolPlaces {
  std::vector<std::string> nodes;        // names by the planner's node number; empty: not known, or not there yet
  std::vector<std::string> barred = {};  // nodes to keep pods off: avoided ones, then those of other pools
  bool sees_nodes = false;
};

struct ClusterLoad : LoadReported {
  std::map<std::string, PoolPlaces> places;  // by pool
};

// Avoided nodes count as closed, unless they are most of their pool: then jobs are the likelier cause.
// Pods do not say when they end: those of others are taken to end in about an hour from `now`.
ClusterLoad cluster_load(const std::vector<PodPool>& pools, const ClusterFacts& facts, Instant now,
                         const AvoidedNodes& avoided = {});

}  // namespace hansa::kubernetes

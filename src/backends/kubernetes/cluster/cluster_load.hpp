// What the cluster's nodes, pods and quotas mean for the site's pools.
//
// On each node of a pool, the site's runs take what they request. Everything else that a new pod can't have is reported
// as one foreign use: others' pods, the pods of other pools, or all of a closed node. Quotas limit the whole pool.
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

// Avoided nodes count as closed. If they are most of a pool they stay open, as the failed jobs are likelier at fault.
// A pod does not say when it will end, so other people's pods are assumed to end about an hour after `now`.
ClusterLoad cluster_load(const std::vector<PodPool>& pools, const ClusterFacts& facts, Instant now,
                         const AvoidedNodes& avoided = {});

}  // namespace hansa::kubernetes

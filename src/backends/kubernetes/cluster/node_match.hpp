// Which nodes belong to a pool, and which of them take its pods.
#pragma once

#include <string>

#include "src/backends/kubernetes/cluster/cluster_facts.hpp"
#include "src/backends/kubernetes/cluster/pod_pools.hpp"

namespace hansa::kubernetes {

inline constexpr const char* architecture_label = "kubernetes.io/arch";

// Returns a key that is equal for nodes of one size. Memory is rounded coarsely, as equal machines differ by some MiB.
std::string size_of_node(const NodeFacts& node, const std::string& resource);
// Whether the scheduler may put the pool's pods on the node. That can include nodes of other pools with equal labels.
bool is_selected(const PodPool& pool, const NodeFacts& node);
bool is_node_of(const PodPool& pool, const NodeFacts& node);
bool is_tolerated(const Taint& taint, const PodPool& pool);
// Why the node takes no pod of the pool now, in the scheduler's words; empty if it takes them.
std::string why_closed(const NodeFacts& node, const PodPool& pool);

}  // namespace hansa::kubernetes

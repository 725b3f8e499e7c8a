// Which accelerators a node has, by the resources and labels of the vendors' device plugins.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "src/backends/kubernetes/cluster/cluster_facts.hpp"

namespace hansa::kubernetes {

// The extended resource that the model's vendor uses; empty: not known.
std::string usual_resource(const std::string& model);
// The resources that count as accelerators: `named` (kubernetes.resources), the known ones, and NVIDIA's slices.
std::vector<std::string> accelerator_resources(const ClusterFacts& facts, const std::vector<std::string>& named);
// Extended resources of nodes and quotas that may be accelerators too.
std::set<std::string> unknown_resources(const ClusterFacts& facts, const std::vector<std::string>& named);
// The resources for which the node gets a pool: the first of `resources` that it has, or all of NVIDIA's. Other vendors
// may offer the same devices under two names.
std::vector<std::string> resources_of_node(const NodeFacts& node, const std::vector<std::string>& resources);

// The key of the node's label that names the accelerator's product; empty if the node has none.
std::string product_label(const NodeFacts& node, const std::string& resource);
// The model's suffix for slices: "-mig-1g-5gb", "-shared". Empty if one unit of the resource is a whole accelerator.
std::string slice_of_node(const NodeFacts& node, const std::string& resource);
// The model's name, such as "nvidia-a100" or "nvidia-a100-shared". The unknown example.com/npu becomes "example-npu".
std::string model_of_node(const NodeFacts& node, const std::string& resource);

}  // namespace hansa::kubernetes

// Which accelerators a node has, by the resources and labels of the vendors' device plugins.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "src/backends/kubernetes/cluster/cluster_facts.hpp"

namespace hansa::kubernetes {

// The extended resource that the model's vendor uses; empty: not known.
std::string usual_resource(const std::string& model);
// Those of `named` (kubernetes.resources), the known ones, and NVIDIA's slices that the cluster has.
std::vector<std::string> accelerator_resources(const ClusterFacts& facts, const std::vector<std::string>& named);
// Extended resources of nodes and quotas that may be accelerators too.
std::set<std::string> unknown_resources(const ClusterFacts& facts, const std::vector<std::string>& named);
// Those of `resources` that give the node a pool: its first, or all of NVIDIA's. Two others may name the same devices.
std::vector<std::string> resources_of_node(const NodeFacts& node, const std::vector<std::string>& resources);

// Its key; empty: the node has none.
std::string product_label(const NodeFacts& node, const std::string& resource);
// "-mig-1g-5gb", "-shared"; empty: one of the resource is a whole accelerator.
std::string slice_of_node(const NodeFacts& node, const std::string& resource);
// "nvidia-a100", "nvidia-a100-shared", "huawei-ascend910b"; "example-npu" of example.com/npu.
std::string model_of_node(const NodeFacts& node, const std::string& resource);

}  // namespace hansa::kubernetes

// The pools of a Kubernetes site, and what the pods of each look like.
#pragma once

#include <string>
#include <vector>

#include "hansa/types/resources.hpp"
#include "src/backends/kubernetes/cluster/api_client.hpp"
#include "src/backends/kubernetes/cluster/cluster_facts.hpp"

namespace hansa::kubernetes {

// The disk space that a pod requests in addition to the size of the files that it is sent.
inline constexpr double usual_scratch = 1'024 * one_mib;

struct PodPool {
  Pool pool;
  std::string resource;                // the extended resource of its accelerators, as "nvidia.com/gpu"; empty: none
  Json selector = Json::object();      // spec.nodeSelector, with kubernetes.io/arch and os
  Json tolerations = Json::array();    // spec.tolerations
  Json pod_template = Json::object();  // the operator's: `metadata` and `spec`
  std::string default_image = {};      // empty: its jobs must bring one
  std::string node_size = {};          // size_of_node(), if the pool was made of nodes; empty: any
  std::vector<std::string> other_resources = {};  // accelerator resources that its nodes must not have
  bool may_grow = false;                          // it is declared, and an autoscaler may add the nodes that it lacks
  RangeFacts range = {};
  double scratch = usual_scratch;
  std::optional<Demand> admitted_sidecars = {};  // nothing: the cluster has admitted no pod of the pool yet
  std::vector<std::string> former_pools = {};    // the pools that its nodes were in before, the latest first
};

// Maps each kind of node to its pool's name. Prices and settings go by that name, so it stays while such nodes exist.
using NamesOfKinds = std::map<std::string, std::string>;

// Remembers each node's last pool. If a node's hardware or labels change, its new pool inherits that pool's settings.
struct PoolOrigins {
  std::map<std::string, std::string> pool_of_node;  // by the node's name, with "+" appended for its accelerator pool
  std::map<std::string, std::vector<std::string>> former_pools;  // by pool, as in PodPool

  bool operator==(const PoolOrigins&) const = default;
};

struct FoundPools {
  std::vector<PodPool> pools;
  std::vector<Reason> warnings = {};  // if there are no pools, the first warning says why
};

// Finds the pools: the declared ones, or else by the nodes, or else by the quota. Errors mean mistakes in the settings.
class PoolFinder {
 public:
  enum Use : std::uint8_t { to_run, to_check };  // to_check writes no files
  PoolFinder(KubernetesSettings settings, std::vector<Pool> declared, std::string state_folder, Use use = to_run);

  // If the API server does not answer, returns the declared pools, or those of the last start, or none.
  Result<FoundPools> ask(ApiClient& client, const SiteName& site);
  Result<FoundPools> find_in(const ClusterFacts& facts);
  bool was_answered() const { return was_answered_; }
  // Learns the pool's sidecars from a pod that the API server has admitted. Returns whether they have changed.
  bool learn_admitted(const std::string& pool, const Json& pod);

 private:
  Result<FoundPools> discover(const ClusterFacts& facts);
  std::string names_file() const { return state_folder_ + "/kubernetes-pool-names.json"; }
  std::string origins_file() const { return state_folder_ + "/kubernetes-pool-origins.json"; }

  KubernetesSettings settings_;
  std::vector<Pool> declared_;
  std::string state_folder_;   // empty: nothing is written to disk
  bool was_answered_ = false;  // the API server answered the last ask()
  NamesOfKinds names_;
  PoolOrigins origins_;
  std::map<std::string, Demand> sidecars_;  // by pool
};

}  // namespace hansa::kubernetes

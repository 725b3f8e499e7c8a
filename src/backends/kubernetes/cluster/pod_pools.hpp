// The pools of a Kubernetes site, and what the pods of each look like.
#pragma once

#include <string>
#include <vector>

#include "hansa/types/resources.hpp"
#include "src/backends/kubernetes/cluster/api_client.hpp"
#include "src/backends/kubernetes/cluster/cluster_facts.hpp"

namespace hansa::kubernetes {

// The disk that a pod requests beside the files that it is sent.
inline constexpr double usual_scratch = 1'024 * one_mib;

struct PodPool {
  Pool pool;
  std::string resource;                           // of its accelerators: "nvidia.com/gpu"; empty: it has none
  Json selector = Json::object();                 // spec.nodeSelector, with kubernetes.io/arch and os
  Json tolerations = Json::array();               // spec.tolerations
  Json pod_template = Json::object();             // the operator's: `metadata` and `spec`
  std::string default_image = {};                 // empty: its jobs must bring one
  std::string node_size = {};                     // size_of_node(), if the pool was made of nodes; empty: any
  std::vector<std::string> other_resources = {};  // of accelerators that its nodes don't have
  bool may_grow = false;                          // it is declared, and an autoscaler may add the nodes that it lacks
  RangeFacts range = {};
  double scratch = usual_scratch;
  std::optional<Demand> admitted_sidecars = {};  // nothing: the cluster has not admitted a pod of it yet
  std::vector<std::string> former_pools = {};    // that its nodes were in before they changed, the nearest first
};

// Prices and settings go by a pool's name, so a kind of node keeps its name while the cluster has any of it.
using NamesOfKinds = std::map<std::string, std::string>;

// With these, nodes that change their kind form a pool that is derived from the one that they were in.
struct PoolOrigins {
  std::map<std::string, std::string> pool_of_node;               // by the node's name, with "+" for its accelerators
  std::map<std::string, std::vector<std::string>> former_pools;  // by pool, as in PodPool

  bool operator==(const PoolOrigins&) const = default;
};

struct FoundPools {
  std::vector<PodPool> pools;
  std::vector<Reason> warnings = {};  // without pools, the first says why
};

// The declared pools, or else those of the nodes, or else of the namespace's quota. Errors are those of the settings.
class PoolFinder {
 public:
  enum Use : std::uint8_t { to_run, to_check };  // a check writes nothing
  PoolFinder(KubernetesSettings settings, std::vector<Pool> declared, std::string state_folder, Use use = to_run);

  // While the API server does not answer: the declared pools, or those of the last start, or none.
  Result<FoundPools> ask(ApiClient& client, const SiteName& site);
  Result<FoundPools> find_in(const ClusterFacts& facts);
  bool was_answered() const { return was_answered_; }
  // As the API server has returned it. True if it changes the pool.
  bool learn_admitted(const std::string& pool, const Json& pod);

 private:
  Result<FoundPools> discover(const ClusterFacts& facts);
  std::string names_file() const { return state_folder_ + "/kubernetes-pool-names.json"; }
  std::string origins_file() const { return state_folder_ + "/kubernetes-pool-origins.json"; }

  KubernetesSettings settings_;
  std::vector<Pool> declared_;
  std::string state_folder_;   // empty: nothing is kept
  bool was_answered_ = false;  // the last ask()
  NamesOfKinds names_;
  PoolOrigins origins_;
  std::map<std::string, Demand> sidecars_;  // by pool
};

}  // namespace hansa::kubernetes

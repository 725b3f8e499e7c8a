// From the plan to a pod's affinity. The planned node is a wish, so the cluster's scheduler has the last word.
#pragma once

#include <set>

#include "src/backends/kubernetes/cluster/cluster_load.hpp"

namespace hansa::kubernetes {

// The same for all pods of a run: Kueue takes at most eight kinds of pods in a group.
struct Steering {
  std::string pool;
  bool has_accelerators = false;
  std::vector<std::uint32_t> planned;
  PoolPlaces places;
  std::set<std::string> shunned = {};  // nodes to take last

  // Empty: not known.
  std::string node_at(std::uint32_t number) const { return number < places.nodes.size() ? places.nodes[number] : ""; }
  bool needs_new_node() const;
};

// The value of place_label.
std::string place_in(const std::string& pool, std::uint32_t node);
// The template's affinity holds too.
Json steered(Json manifest, const Steering& steering);

}  // namespace hansa::kubernetes

// Turns the planner's choice of nodes into a pod's affinity. That is only a preference: the scheduler decides.
#pragma once

#include <set>

#include "src/backends/kubernetes/cluster/cluster_load.hpp"

namespace hansa::kubernetes {

// All pods of a run get the same steering, because Kueue takes at most eight different pod specs in a group.
struct Steering {
  std::string pool;
  bool has_accelerators = false;
  std::vector<std::uint32_t> planned;
  PoolPlaces places;
  std::set<std::string> shunned = {};  // nodes that the scheduler should choose last

  std::string node_at(std::uint32_t number) const { return number < places.nodes.size() ? places.nodes[number] : ""; }
  bool needs_new_node() const;
};

std::string place_in(const std::string& pool, std::uint32_t node);
// Adds the affinity to the manifest. Any affinity from the operator's template stays in force.
Json steered(Json manifest, const Steering& steering);

}  // namespace hansa::kubernetes

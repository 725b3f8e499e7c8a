// A bound on what all of a site's runs in one pool take together, whichever nodes they are on.
#pragma once

#include <cstdint>
#include <string>

#include "hansa/types/resources.hpp"
#include "hansa/types/time.hpp"

namespace hansa {

// What runs take of a pool. A run counts as one part for each node that it is on.
struct PoolUse {
  NodeResources resources;
  std::uint32_t parts = 0;

  static PoolUse of(std::size_t nodes, const NodeResources& each) {
    const auto count = static_cast<std::uint32_t>(nodes);
    return {{count * each.accelerators, count * each.cores, count * each.memory_mib}, count};
  }
  static PoolUse of(const Shape& shape) { return of(shape.nodes, shape.per_node); }
  static PoolUse of(const Allocation& allocation) { return of(allocation.nodes.size(), allocation.per_node); }

  friend PoolUse operator+(PoolUse a, const PoolUse& b) { return {a.resources += b.resources, a.parts + b.parts}; }
  friend PoolUse operator-(PoolUse a, const PoolUse& b) { return {a.resources -= b.resources, a.parts - b.parts}; }
  bool operator==(const PoolUse&) const = default;
};

struct PoolLimit {
  PoolUse most;
  NodeResources overhead = {};  // added for each part
  Instant until = end_of_time;  // when it is expected to be lifted

  NodeResources cost_of(PoolUse use) const { return use.resources += PoolUse::of(use.parts, overhead).resources; }
  bool allows(const PoolUse& use) const { return use.parts <= most.parts && most.resources.covers(cost_of(use)); }
  bool operator==(const PoolLimit&) const = default;
};

// A limit for a single run. A run that exceeds it can't start, even when the pool is empty.
struct PoolCeiling {
  PoolLimit limit;
  std::string why;  // in the batch system's words

  bool operator==(const PoolCeiling&) const = default;
};

}  // namespace hansa

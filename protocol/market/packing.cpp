#include "protocol/market/packing.hpp"

#include <algorithm>

namespace hansa {

double looseness_in(const Pool& pool, const Shape& shape, std::uint32_t gap_units) {
  const auto units = shape.units(pool);
  const auto per_node = pool.units_per_node();
  if (shape.nodes > 1 || units >= per_node || pool.nodes > small_pool_nodes) return 0;
  if (gap_units < units || gap_units > per_node) return 1;
  return 0.5 * static_cast<double>(gap_units - units) / per_node;
}

bool are_whole_nodes_scarce(const CapacityView& capacity, const ResourceRequest& request) {
  constexpr std::uint64_t nodes_min = 8;
  std::uint64_t nodes = 0;
  std::uint64_t free_nodes = 0;
  for (const auto& [name, site] : capacity.sites()) {
    if (!site.digest || site.is_draining()) continue;
    for (const auto& digest : site.digest->pools) {
      const auto pool = std::ranges::find(site.record.pools, digest.pool, &Pool::name);
      if (pool == site.record.pools.end() || !shape_in(*pool, request)) continue;
      nodes += pool->nodes;
      free_nodes += digest.largest_nodes;
    }
  }
  return nodes >= nodes_min && 2 * free_nodes < nodes;
}

}  // namespace hansa

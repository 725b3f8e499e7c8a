#include "src/backends/shared/guests/guest_shares.hpp"

#include <algorithm>

namespace hansa {

// Averages the shares of cores and of accelerators. With the larger of the two, a node's jobs could sum to more than 1.
double share_of_site(const Allocation& allocation, const std::vector<Pool>& pools) {
  double nodes = 0, of_node = 0;
  for (const auto& pool : pools) {
    nodes += pool.nodes;
    if (pool.name != allocation.pool) continue;
    of_node = allocation.per_node.cores / std::max<double>(1, pool.per_node.cores);
    if (pool.has_accelerators())
      of_node = (of_node + allocation.per_node.accelerators / static_cast<double>(pool.per_node.accelerators)) / 2;
  }
  return std::min(1.0, of_node * static_cast<double>(allocation.nodes.size()) / std::max(1.0, nodes));
}

DiskShare disk_share(double share, std::uint64_t room_bytes, std::uint64_t promised_bytes) {
  constexpr std::uint64_t mib = 1u << 20, least = 32 * mib, extra_max = 10'240 * mib, most = 4 * mib * mib;
  const auto half = room_bytes / 2;
  const auto sure = static_cast<std::uint64_t>(share * static_cast<double>(half));
  const auto extra = std::min(extra_max, (half - std::min(half, promised_bytes)) / 2);
  return {.sure_bytes = std::clamp(sure, least, most), .bytes_max = std::clamp(sure + extra, least, most) / mib * mib};
}

std::uint64_t process_share(const NodeResources& taken, std::uint64_t of_machine) {
  const auto wanted = std::max(std::uint64_t{1024} * taken.cores, std::uint64_t{4096} * taken.accelerators);
  return std::max<std::uint64_t>(256, std::min(wanted, of_machine));
}

}  // namespace hansa

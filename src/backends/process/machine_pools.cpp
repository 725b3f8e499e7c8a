#include "src/backends/process/machine_pools.hpp"

#include <algorithm>
#include <map>

#include "hansa/types/job.hpp"
#include "src/backends/shared/environment/allocation_text.hpp"
#include "src/node/accelerators/card_reader.hpp"

namespace hansa {
namespace {

// For each device, the size in GiB that tells it from others of its model; 0 where they are all alike.
std::vector<std::uint64_t> distinct_sizes(const std::vector<FoundAccelerator>& devices, const Cards& cards) {
  std::vector<std::uint64_t> sizes(devices.size());
  for (std::size_t i = 0; i < devices.size() && cards.size() == devices.size(); ++i) {
    const auto size = nominal_gib(cards[i].memory_mib);
    for (std::size_t other = 0; other < devices.size(); ++other) {
      const auto of_other = nominal_gib(cards[other].memory_mib);
      if (devices[other].model == devices[i].model && of_other != size && of_other > 0) sizes[i] = size;
    }
  }
  return sizes;
}

Pool& pool_for_device(const FoundAccelerator& device, std::uint64_t gib, std::vector<Pool>& pools) {
  const auto ending = gib > 0 ? "-" + std::to_string(gib) + "g" : "";
  const auto is_its = [&](const Pool& pool) { return pool.model == device.model && pool.name.ends_with(ending); };
  if (const auto known = std::ranges::find_if(pools, is_its); known != pools.end()) return *known;
  const bool has_name = !device.chip.empty() && std::ranges::count(pools, device.chip + ending, &Pool::name) == 0;
  return pools.emplace_back(
      Pool{.name = (has_name ? device.chip : device.model) + ending, .model = device.model, .nodes = 1});
}

void add_to_pools(const AcceleratorVendor& vendor, const CardPlace& place, std::vector<Pool>& pools,
                  ProcessSettings& own) {
  const auto devices = find_accelerators(vendor, place);
  auto cards = find_cards(vendor, place);
  if (cards.size() > 1) CardReader(vendor, place).read(cards);
  const auto sizes = distinct_sizes(devices, cards);
  std::map<std::string, std::vector<std::uint32_t>> numbers;
  bool needs_numbers = false, has_gap = false;
  for (std::uint32_t number = 0; number < devices.size(); ++number) {
    has_gap = has_gap || devices[number].is_built_in;
    if (devices[number].is_built_in) continue;
    auto& pool = pool_for_device(devices[number], sizes[number], pools);
    ++pool.per_node.accelerators;
    numbers[pool.name].push_back(number);
    needs_numbers = needs_numbers || has_gap || &pool != &pools.back();
  }
  if (!needs_numbers) return;
  for (const auto& [pool, its] : numbers) own.devices.push_back(pool + "=" + format_indices(its));
}

std::uint64_t devices_needed(const AcceleratorVendor& vendor, const std::vector<Pool>& pools,
                             const ProcessSettings& own) {
  std::uint64_t declared = 0, numbered = 0;
  for (const auto& pool : pools) {
    if (!pool.has_accelerators() || &vendor_of(pool.model) != &vendor) continue;
    declared += pool.units();
    for (const auto& entry : own.devices) {
      if (!entry.starts_with(pool.name + "=")) continue;
      if (const auto named = parse_array(entry.substr(pool.name.size() + 1)))
        numbered = std::max(numbered, static_cast<std::uint64_t>(std::ranges::max(named->tasks)) + 1);
    }
  }
  return std::max(declared, numbered);
}

}  // namespace

std::vector<Pool> divide_machine(const Pool& whole, ProcessSettings& own, const CardPlace& place) {
  std::vector<Pool> pools{whole};
  for (const auto& vendor : accelerator_vendors()) add_to_pools(vendor, place, pools, own);
  std::uint32_t shares = 1;
  for (const auto& pool : pools) shares += pool.per_node.accelerators;
  const auto cores = std::max(1u, whole.per_node.cores / shares);
  const auto memory_mib = std::max<std::uint64_t>(1, whole.per_node.memory_mib / 1024 / shares) * 1024;
  auto& rest = pools.front().per_node;
  for (auto& pool : std::span(pools).subspan(1)) {
    pool.per_node.cores = cores * pool.per_node.accelerators;
    pool.per_node.memory_mib = memory_mib * pool.per_node.accelerators;
    rest.cores -= std::min(pool.per_node.cores, rest.cores - cores);
    rest.memory_mib -= std::min(pool.per_node.memory_mib, rest.memory_mib - memory_mib);
  }
  return pools;
}

std::vector<std::string> doubts_about_pools(const std::vector<Pool>& pools, const ProcessSettings& own,
                                            const CardPlace& place) {
  std::vector<std::string> doubts;
  if (own.pretend) return doubts;
  for (const auto& pool : pools) {
    if (pool.nodes == 1) continue;
    doubts.push_back(
        "pool " + pool.name + " declares " + std::to_string(pool.nodes) +
        " nodes, but all its jobs run on this one machine: set nodes = 1, or use the backend slurm or kubernetes");
  }
  for (const auto& vendor : accelerator_vendors()) {
    const auto needed = devices_needed(vendor, pools, own);
    const auto found = needed == 0 ? 0 : find_accelerators(vendor, place).size();
    if (found >= needed) continue;
    doubts.push_back("the pools need " + std::to_string(needed) + " of " + std::string(vendor.name) +
                     "'s accelerators, but this machine shows " + std::to_string(found) +
                     ": correct the pools or check the driver; for a demonstration, set backend.pretend = true");
  }
  return doubts;
}

}  // namespace hansa

// Centres as a member's list of sites shows them.
#pragma once

#include "hansa/types/api.hpp"

namespace hansa {

inline constexpr const char* summed_a100 = "cn/west/gansu:nvidia-a100x8";

// Shows 96 cards in Gansu, of which 16 are used, behind `centres` centres.
inline SiteView centre_view(const std::string& name, std::size_t centres = 2) {
  const Pool pool{.name = summed_a100,
                  .model = "nvidia-a100",
                  .nodes = 12,
                  .per_node = {.accelerators = 8},
                  .tflops_per_unit = 250,
                  .price_per_unit_hour = 5,
                  .behind = PoolBehind{.region = "cn/west/gansu", .centres = std::vector<CentreMark>(centres)}};
  return {.record = {.value = {.site = {name}, .region = "cn/east", .labels = {centre_label}, .pools = {pool}}},
          .connected = true,
          .pools = {{.pool = summed_a100, .units_free = 80, .largest_nodes = 10, .counts = UnitCounts{.used = 16}}},
          .passed = PassedRunCounts{.outward = 7, .inward = 4, .outward_open = 2, .inward_open = 1}};
}

}  // namespace hansa

#include "src/api/json/summed_pools.hpp"

#include <algorithm>
#include <map>
#include <nlohmann/json.hpp>
#include <ranges>
#include <set>
#include <tuple>

namespace hansa {
namespace {

auto drawbacks_of(const SiteView& centre, const Pool& pool) {
  return std::tuple(!is_in_reach(centre), centre.state != MemberState::alive, centre.draining,
                    pool.behind->centres.size(), UINT32_MAX - pool.nodes);
}

struct RegionSum {
  std::set<std::string> through;
  std::uint64_t units = 0;
  std::uint64_t units_free = 0;
  double tflops = 0;

  void add(const SummedPool& summed) {
    const auto& pool = *summed.pool;
    const auto digest = std::ranges::find(summed.centre->pools, pool.name, &PoolDigest::pool);
    for (const auto& centre : summed.through) through.insert(centre.value);
    units += pool.units();
    if (digest != summed.centre->pools.end() && !summed.centre->draining) units_free += digest->units_free;
    tflops += pool.tflops_per_unit * static_cast<double>(pool.units());
  }
};

}  // namespace

std::vector<SummedPool> summed_pools(const SiteList& list) {
  std::map<std::string_view, SummedPool> by_name;
  for (const auto& site : list.sites) {
    if (site.is_outer || !is_centre(site)) continue;
    for (const auto& pool : site.record.value.pools) {
      auto& best = by_name[pool.name];
      if (is_in_reach(site)) best.through.push_back(site.record.value.site);
      if (best.centre != nullptr && drawbacks_of(*best.centre, *best.pool) <= drawbacks_of(site, pool)) continue;
      best.centre = &site;
      best.pool = &pool;
    }
  }
  return std::ranges::to<std::vector>(std::views::values(by_name));
}

nlohmann::ordered_json other_regions_json(const SiteList& list) {
  std::map<std::pair<std::string, std::string>, RegionSum> sums;
  for (const auto& summed : summed_pools(list)) {
    if (is_in_reach(*summed.centre)) sums[{summed.pool->behind->region, counted_model(*summed.pool)}].add(summed);
  }
  auto rows = nlohmann::ordered_json::array();
  for (const auto& [key, sum] : sums) {
    rows.push_back({{"region", key.first},
                    {"model", key.second},
                    {"through", sum.through},
                    {"units", sum.units},
                    {"units_free", sum.units_free},
                    {"tflops", sum.tflops}});
  }
  return rows;
}

}  // namespace hansa

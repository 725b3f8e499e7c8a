#include "tests/sim/regions.hpp"

#include <utility>

#include "protocol/billing/records/options.hpp"

namespace hansa::sim {
namespace {

// "centre-0a" is the first centre of the first region.
SiteName centre_name(std::size_t region, char which) {
  return {"centre-" + std::to_string(region) + which};
}

CentrePlan centre_in(std::size_t region, char which, std::vector<SiteName> outer_peers) {
  return {centre_name(region, which), region_name(region), std::move(outer_peers)};
}

}  // namespace

std::string region_name(std::size_t region) {
  return "cn/r" + std::to_string(region);
}

std::size_t regions_of(Layout layout) {
  return layout == Layout::two_regions || layout == Layout::rivals ? 2 : 3;
}

std::vector<CentrePlan> centres_in_tiers(std::size_t regions) {
  std::vector<CentrePlan> centres;
  for (std::size_t region = 0; region < regions; ++region) {
    centres.push_back(centre_in(region, 'a', {centre_name(region, 'n')}));
    centres.push_back({centre_name(region, 'n'), "cn", {centre_name(region, 'a')}});
  }
  return centres;
}

std::vector<CentrePlan> centres_of(Layout layout) {
  const auto regions = regions_of(layout);
  if (layout == Layout::tiers) return centres_in_tiers(regions);
  std::vector<CentrePlan> centres;
  for (std::size_t region = 0; region < regions; ++region) {
    const auto next = (region + 1) % regions;
    if (layout == Layout::two_regions) {
      centres.push_back(centre_in(region, 'a', {centre_name(next, 'a')}));
    } else if (layout == Layout::rivals) {
      for (const char which : {'a', 'b'})
        centres.push_back(centre_in(region, which, {centre_name(next, 'a'), centre_name(next, 'b')}));
    } else {
      centres.push_back(centre_in(region, 'a', {centre_name(next, 'b')}));
      centres.push_back(centre_in(region, 'b', {centre_name((region + regions - 1) % regions, 'a')}));
    }
  }
  return centres;
}

void make_member(SimSiteOptions& site, const std::string& region) {
  site.federation = site.controller.region = region;
  site.controller.labels.emplace_back(through_centres_label);
  site.controller.labels.emplace_back(charges_label);
}

void make_centre(SimSiteOptions& site, const CentrePlan& plan, double margin) {
  make_member(site, plan.federation);
  site.controller.site = plan.site;
  site.controller.centre = CentreOptions{.margin = margin};
  site.outer_peers = plan.outer_peers;
  site.pools.clear();
  site.spares_runs = false;
}

}  // namespace hansa::sim

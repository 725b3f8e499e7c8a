// Regions: simulated federations, and the centres that join them.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "src/simulator/engine/site.hpp"

namespace hansa::sim {

enum class Layout : std::uint8_t {
  two_regions,  // each has one centre
  rivals,       // two regions with two centres each, and all four links
  tiers,        // three regions whose centres each have a second daemon in a national federation
  ring,         // three regions, each with a centre towards either neighbour
};
inline constexpr std::uint64_t layout_count = 4;

struct CentrePlan {
  SiteName site;
  std::string federation;  // also its region
  std::vector<SiteName> outer_peers;
};

// "cn/r0", "cn/r1", …
std::string region_name(std::size_t region);
std::size_t regions_of(Layout layout);
std::vector<CentrePlan> centres_of(Layout layout);
// The layout `tiers` for any number of regions.
std::vector<CentrePlan> centres_in_tiers(std::size_t regions);

// These turn the options of a site into those of a region's member, or of a centre.
void make_member(SimSiteOptions& site, const std::string& region);
void make_centre(SimSiteOptions& site, const CentrePlan& plan, double margin);

}  // namespace hansa::sim

// The machines of other regions, as the centres in a list of sites show them.
//
// A list may show the same machines several times: under each centre of the federation, and under a centre's outer
// peers. Every sum over other regions therefore starts from summed_pools().
#pragma once

#include <nlohmann/json_fwd.hpp>
#include <vector>

#include "hansa/types/api.hpp"

namespace hansa {

inline bool is_centre(const SiteView& site) {
  return site.is_outer || has_centre_label(site.record.value.labels);
}

// A failed site's machines count for nobody.
inline bool is_in_reach(const SiteView& site) {
  if (site.lacks_link) return false;
  return site.self || site.state == MemberState::alive || site.state == MemberState::suspect;
}

// The pointers refer to the SiteList.
struct SummedPool {
  const SiteView* centre = nullptr;  // the one whose figures count
  const Pool* pool = nullptr;
  std::vector<SiteName> through = {};  // all centres in reach that show this pool
};

// Each summed pool once, by name. Where several centres show it, an open one counts first, then the nearest.
std::vector<SummedPool> summed_pools(const SiteList& list);

// A row for each region and model that a centre in reach shows.
nlohmann::ordered_json other_regions_json(const SiteList& list);

}  // namespace hansa

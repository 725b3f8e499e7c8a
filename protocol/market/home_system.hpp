// Which hosts run a job in the published system of its own site, and what the job then asks of them.
//
// The origin decides for each site, and leaves the system out of its call to the others. Those sites get the job only
// if they have its programs and modules themselves.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "hansa/types/site.hpp"
#include "protocol/market/view.hpp"

namespace hansa {

// No site announces this label, so a job that requires it goes only to hosts that run it in its system.
inline constexpr const char* in_system_label = "hansa:runs-published-system";

// Whether the site may have the job's system, and can run the job in it on one node. Its architecture does not count:
// a site with other processors must not run the job in its own software instead. A centre gets it for its regions.
bool gets_system(const MarketView& view, const JobRequest& request, const SiteRecord& site);

// The request as a host runs it: with the volumes of its system, and without needs that the system meets.
// Returns the same object for a job without a system.
Shared<JobRequest> in_home_system(Shared<JobRequest> request);

// why_not() for another site. A centre counts if regions_behind() finds a region.
std::optional<Reason> why_not_at(const MarketView& view, const JobRequest& request, const SiteRecord& site);

struct OpenRegions {
  std::vector<std::string> regions;
  std::vector<std::string> with_system;  // those of them in which the job runs in its system
  Reason why_none;                       // the reason against the region that comes closest
};
// Judges each region of a centre's pools like a site.
OpenRegions regions_behind(const MarketView& view, const JobRequest& request, const SiteRecord& centre);

}  // namespace hansa

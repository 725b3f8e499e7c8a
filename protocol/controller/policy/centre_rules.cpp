// SitePolicy: the rules for jobs that go through centres.
#include "protocol/controller/policy/site_policy.hpp"

namespace hansa {

std::optional<Reason> SitePolicy::why_not_sent_behind(const JobRequest& request, const SiteName& centre,
                                                      const std::string& region) const {
  if (!takes_guests_of_centres()) return ReasonCode::centres_not_opted_into;
  const auto is_known = [this](const SiteName& site) { return site == self_ || membership_.knows(site); };
  if (!request.wishes.sites.empty() || !std::ranges::all_of(request.wishes.excluded, is_known))
    return ReasonCode::centre_hides_sites;
  const auto ruling = rules().on_send({.request = request, .site = centre, .region = region, .is_behind_centre = true});
  if (ruling.allowed) return std::nullopt;
  return Reason(ReasonCode::kept_here, {{"rule", ruling.rule}, {"why", ruling.why}});
}

// The real host counts its guests' use, so a centre's rules see none.
GuestRuling SitePolicy::on_passing(Now now, const SiteName& origin, const std::string& origin_region,
                                   const JobRequest& request, const Pool& pool, std::uint64_t units) const {
  const auto& region = request.route->exists() ? request.route->region : origin_region;
  return rules().on_guest(
      {.origin = origin, .region = region, .request = request, .pool = pool, .units = units, .at = now.wall});
}

// For `hansa policy test`: one line for each region behind the centre, such as "wujiang:cn/west".
std::vector<PolicyLine> SitePolicy::lines_behind(const Policy& policy, const JobRequest& request,
                                                 const SiteRecord& centre, bool opts_in) const {
  if (centre.pools.empty()) return {{.place = centre.site.value, .why = ReasonCode::centre_knows_no_region}};
  if (has_bans_ && !opts_in)
    return {{.place = centre.site.value, .rule = "bans", .why = ReasonCode::centres_not_opted_into}};
  std::set<std::string> regions;
  for (const auto& pool : centre.pools) regions.insert(pool.behind->region);
  std::vector<PolicyLine> lines;
  for (const auto& region : regions) {
    const auto ruling =
        policy.on_send({.request = request, .site = centre.site, .region = region, .is_behind_centre = true});
    lines.push_back({.place = centre.site.value + ':' + region,
                     .accepted = ruling.allowed,
                     .rule = ruling.rule,
                     .why = ruling.why});
  }
  return lines;
}

}  // namespace hansa

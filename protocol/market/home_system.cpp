#include "protocol/market/home_system.hpp"

#include <algorithm>
#include <map>

#include "hansa/types/site_abilities.hpp"
#include "protocol/market/admission.hpp"

namespace hansa {
namespace {

bool names_host_software(const std::string& label) {
  return label == lists_programs_label || label.starts_with(glibc_label) || label.starts_with(interpreter_prefix) ||
         label.starts_with("module:") || label.starts_with("path:") || label == in_system_label;
}

// A pool lacks the label if its accelerators' driver can't be brought into another root.
void keep_to_one_able_node(ResourceRequest& resources) {
  resources.spread = {};
  resources.labels.emplace_back(systems_label);
}

// `pools` are the site's own, or those of one region behind a centre.
bool gets_system_in(const MarketView& view, const JobRequest& request, const SiteRecord& site,
                    const std::vector<Pool>& pools) {
  if (!request.system->exists() || request.resources.nodes != 1 || !labels_meet(site.labels, {systems_label}))
    return false;
  auto resources = request.resources;
  keep_to_one_able_node(resources);
  resources.architectures.clear();
  const auto can_run_it = [&](const Pool& pool) {
    if (!shape_in(pool, resources)) return false;
    const auto& region = pool.behind->region;
    if (!pool.behind->exists()) return true;
    const bool is_wished = request.wishes.region.empty() || within_region(region, request.wishes.region);
    return is_wished && view.may_have_system_in(region) && !view.why_not_sent_behind(request, site.site, region);
  };
  return std::ranges::any_of(pools, can_run_it) && view.may_have_system(*request.system, site.site);
}

}  // namespace

bool gets_system(const MarketView& view, const JobRequest& request, const SiteRecord& site) {
  return gets_system_in(view, request, site, site.pools);
}

Shared<JobRequest> in_home_system(Shared<JobRequest> request) {
  if (!request->system->exists()) return request;
  auto& there = request.edit();
  const auto& system = *there.system;
  there.volumes.insert(there.volumes.end(), system.volumes.begin(), system.volumes.end());
  keep_to_one_able_node(there.resources);
  there.resources.architectures = {system.architecture};
  there.wishes.programs.clear();
  there.wishes.provisions.clear();
  std::erase_if(there.wishes.host_labels, names_host_software);
  if (system.cpu_level > 0)
    there.wishes.host_labels.push_back(cpu_level_label + (">=" + std::to_string(system.cpu_level)));
  return request;
}

OpenRegions regions_behind(const MarketView& view, const JobRequest& request, const SiteRecord& centre) {
  OpenRegions open{.regions = {}, .with_system = {}, .why_none = ReasonCode::centre_knows_no_region};
  if (request.wishes.within > Duration{0}) {
    open.why_none = {ReasonCode::centre_passes_no, {{"option", "--within"}}};
    return open;
  }
  std::map<std::string, std::vector<Pool>> by_region;
  for (const auto& pool : centre.pools) by_region[pool.behind->region].push_back(pool);
  const auto in_system = request.system->exists() ? in_home_system(request) : Shared<JobRequest>();
  for (const auto& [region, pools] : by_region) {
    const bool has_system = gets_system_in(view, request, centre, pools);
    const SiteFacts facts{
        .site = centre.site, .region = region, .labels = centre.labels, .pools = pools, .datasets = centre.datasets};
    auto why = view.why_not_sent_behind(request, centre.site, region);
    if (!why) why = why_not(has_system ? *in_system : request, facts);
    if (!why) {
      open.regions.push_back(region);
      if (has_system) open.with_system.push_back(region);
    } else if (why->code != ReasonCode::outside_region || open.why_none.code == ReasonCode::centre_knows_no_region) {
      open.why_none = std::move(*why);
    }
  }
  return open;
}

std::optional<Reason> why_not_at(const MarketView& view, const JobRequest& request, const SiteRecord& site) {
  if (has_centre_label(site.labels)) {
    auto open = regions_behind(view, request, site);
    return open.regions.empty() ? std::optional(std::move(open.why_none)) : std::nullopt;
  }
  const SiteFacts facts{.site = site.site,
                        .region = site.region,
                        .labels = site.labels,
                        .pools = site.pools,
                        .rtt = view.link(site.site).rtt,
                        .datasets = site.datasets};
  return gets_system(view, request, site) ? why_not(*in_home_system(request), facts) : why_not(request, facts);
}

}  // namespace hansa

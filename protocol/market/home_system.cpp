#include "protocol/market/home_system.hpp"

#include <algorithm>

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

}  // namespace

bool gets_system(const MarketView& view, const JobRequest& request, const SiteRecord& site) {
  if (!request.system->exists() || request.resources.nodes != 1 || !labels_meet(site.labels, {systems_label}))
    return false;
  auto resources = request.resources;
  keep_to_one_able_node(resources);
  resources.architectures.clear();
  return std::ranges::any_of(site.pools, [&](const Pool& pool) { return shape_in(pool, resources).has_value(); }) &&
         view.may_have_system(*request.system, site.site);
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

std::optional<Reason> why_not_at(const MarketView& view, const JobRequest& request, const SiteRecord& site) {
  const SiteFacts facts{.site = site.site,
                        .region = site.region,
                        .labels = site.labels,
                        .pools = site.pools,
                        .rtt = view.link(site.site).rtt,
                        .datasets = site.datasets};
  return gets_system(view, request, site) ? why_not(*in_home_system(request), facts) : why_not(request, facts);
}

}  // namespace hansa

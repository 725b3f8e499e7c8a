// Eligibility: what the published system of this site takes off a job's needs.
#include <algorithm>

#include "hansa/types/modules.hpp"
#include "hansa/types/mount_path.hpp"
#include "protocol/controller/placement/eligibility.hpp"
#include "protocol/market/home_system.hpp"

namespace hansa {
namespace {

std::string label_of_hosts_with_module(const CapacityView& capacity, const std::string& name) {
  for (const auto& label : labels_for_module(name)) {
    const auto has_it = [&](const auto& other) { return labels_meet(other.second.record.labels, {label}); };
    if (std::ranges::any_of(capacity.sites(), has_it)) return label;
  }
  return module_label(name);
}

// Empty if no site declares a folder that holds the path.
std::string label_of_hosts_with_path(const CapacityView& capacity, const std::string& path) {
  for (const auto& [site, other] : capacity.sites()) {
    for (const auto& label : other.record.labels) {
      if (label.starts_with("path:") && path_is_within("path:" + path, label)) return label;
    }
  }
  return {};
}

}  // namespace

// The job's modules and published paths become labels that a host needs unless it runs the job in the system. So the
// job stays right if the system is withdrawn, or if a release that knows no systems places it.
void Eligibility::rely_on_system(JobRequest& request, ScriptNeeds& needs) const {
  const auto takes_it = [&](const auto& other) {
    const auto& record = other.second.record;
    return gets_system(facts_, request, record) && !why_not_there(request, other.first, record);
  };
  if (!request.system->exists() || std::ranges::none_of(capacity_.sites(), takes_it)) return;
  std::set<std::string> labels;
  for (const auto& name : std::exchange(needs.modules, {})) labels.insert(label_of_hosts_with_module(capacity_, name));
  for (const auto& path : needs.published_paths) {
    const auto label = label_of_hosts_with_path(capacity_, path);
    labels.insert(label.empty() ? "path:" + path : label);
    if (label.empty()) break;  // one label that no site has is enough
  }
  request.wishes.host_labels.insert(request.wishes.host_labels.end(), labels.begin(), labels.end());
  std::erase_if(needs.paths, [&](const auto& path) { return std::ranges::count(needs.published_paths, path) > 0; });
}

// A job whose programs were never watched may leave if its misses are checked and its user's settings go along. That
// holds only in the system: in a host's own software, the job would find other versions of its files, and miss none.
void Eligibility::rely_on_misses(JobRequest& request, ScriptNeeds& needs) const {
  const auto& rules = *request.home->misses;
  if (!needs.lacks_evidence || !rules.are_checked || !rules.stops_for_settings) return;
  auto kept = request;
  kept.wishes.host_labels.insert(kept.wishes.host_labels.end(), {misses_label, in_system_label});
  if (!fits_elsewhere(kept)) return;
  request = std::move(kept);
  needs.lacks_evidence = false;
}

}  // namespace hansa

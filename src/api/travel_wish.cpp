#include "src/api/travel_wish.hpp"

#include <algorithm>

#include "hansa/types/mount_path.hpp"
#include "hansa/types/site_abilities.hpp"

namespace hansa::gateway {
namespace {

bool asks_to_travel(const JobForm& form, const SiteName& site) {
  const auto& wishes = form.request.wishes;
  const bool names_files = !form.payload.inputs.empty() || !form.payload.outputs.empty();
  return form.needs.travel == TravelWish::always || names_files ||
         std::ranges::find(wishes.excluded, site) != wishes.excluded.end() ||
         std::ranges::any_of(wishes.sites, [&](const SiteName& named) { return named != site; });
}

std::string finding_of(const JobForm& form) {
  const auto ties = form.remarks.value_or(JobRemarks()).ties;
  if (form.request.home->has_folder() && form.request.home->folder_stays && !ties.obstacle.empty())
    return "has a folder that " + ties.obstacle;
  if (const auto secret = secret_named_by(*form.request.home); !secret.empty())
    return "names the secret " + secret + " (--export=ALL," + secret + " sends it)";
  return ties.need.empty() ? "needs this site" : ties.need;
}

}  // namespace

void settle_travel(const SiteName& site, bool on_request, JobForm& form) {
  auto& request = form.request;
  auto& needs = form.needs;
  if (on_request && needs.travel != TravelWish::never && !asks_to_travel(form, site)) {
    needs.travel = TravelWish::never;
    auto remarks = form.remarks.value_or(JobRemarks());
    remarks.ties.need = "does not ask to travel, which the operator requires";
    form.remarks = std::move(remarks);
  }
  if (needs.travel == TravelWish::never) needs.home = needs.strict = true;
  if (needs.strict) needs.finding = finding_of(form);
  if (request.home->folder_travels() && request.wishes.sites.empty())
    request.wishes.host_labels.emplace_back(merges_label);
  if (std::ranges::count(request.volumes, VolumeKind::environment, &Volume::kind) > 0)
    needs.host_labels.emplace_back(mounts_environments_label);
}

}  // namespace hansa::gateway

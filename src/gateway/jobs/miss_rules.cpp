#include "src/gateway/jobs/miss_rules.hpp"

#include <algorithm>

#include "hansa/types/mount_path.hpp"
#include "hansa/types/service.hpp"
#include "hansa/types/sessions/workspace.hpp"

namespace hansa::gateway {
namespace {

// A job in an image or a workspace sees none of its user's other files at home either. A job that another site could
// influence is left out, because that site would learn from the result which files exist here.
bool could_find_files_at_home(const JobRequest& request) {
  const auto& home = *request.home;
  if (home.account.empty() || !home.has_folder() || home.is_remote || home.family_only) return false;
  return std::ranges::count(request.volumes, VolumeKind::image, &Volume::kind) == 0 &&
         workspace_in(request.volumes) == nullptr && !is_of_service(request);
}

}  // namespace

void settle_misses(bool checks_misses, JobForm& form) {
  if (!checks_misses || form.request.resources.nodes > 1 || !could_find_files_at_home(form.request)) return;
  auto rules = form.needs.misses;
  rules.are_checked = true;
  auto& home = form.request.home.edit();
  home.misses = std::move(rules);
  const auto variable = form.payload.environment.find("HOME");
  if (home.users_home.empty() && variable != form.payload.environment.end() && !is_system_path(variable->second))
    home.users_home = variable->second;
}

}  // namespace hansa::gateway

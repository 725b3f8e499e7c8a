// Origin: a job gets the version of a data set that the jobs before it have made.
//
// Invariant: a job that awaits a data set is not placed. Its version is chosen once, when its dependencies are met.
#include <algorithm>

#include "hansa/types/platform_user.hpp"
#include "protocol/handoff/origin.hpp"

namespace hansa {

static const Volume* version_made_for(const JobRequest& reader, const JobRequest& maker, const std::string& name) {
  const auto& made = maker.datasets->made;
  const auto found = std::ranges::find(made, name, &Volume::name);
  const bool is_own = party_of(reader.user) == party_of(maker.user) &&
                      (is_platform_user(reader.user) || reader.home->by_token == maker.home->by_token);
  return is_own && found != made.end() ? &*found : nullptr;
}

// The newest among its dependencies, and behind those that made none. Null: there is none.
const Volume* Origin::version_for(const JobRecord& record, const std::string& name) const {
  const Volume* newest = nullptr;
  std::set<JobId> seen;
  for (std::vector open{&record}; !open.empty();) {
    const auto& later = *open.back();
    open.pop_back();
    for (const auto& dependency : later.request->dependencies) {
      auto id = dependency.job;
      if (dependency.same_task && find({id.store, id.number, later.id.task})) id.task = later.id.task;
      if (!seen.insert(id).second) continue;
      for (const auto& each : jobs_.with_tasks(id)) {
        const auto* made = version_made_for(*record.request, *each.record.request, name);
        if (made == nullptr && !record.request->home->family_only) open.push_back(&each.record);
        if (made != nullptr && (newest == nullptr || made->version > newest->version)) newest = made;
      }
    }
  }
  return newest;
}

// Without a new version it keeps the one that was newest at its submission.
void Origin::choose_versions(Now now, Effects& out) {
  for (const auto& id : std::exchange(versions_due_, {})) {
    auto* job = without_versions_.contains(id) ? find_own(id) : nullptr;
    if (job == nullptr || dependency_state(*job) != DependencyState::met) continue;
    auto request = *job->record.request;
    Reason lacking;
    for (auto& volume : request.volumes) {
      if (volume.kind != VolumeKind::dataset || std::ranges::count(request.datasets->awaited, volume.name) == 0)
        continue;
      const auto mount = volume.mount;
      if (const auto* made = version_for(job->record, volume.name)) volume = *made;
      volume.mount = mount;
      if (volume.version == 0) lacking = {ReasonCode::dataset_never_came, {{"dataset", volume.name}}};
    }
    if (!lacking.empty()) {
      to_failed(now, *job, lacking, out);
      continue;
    }
    request.datasets.edit().awaited.clear();
    job->record.request = std::move(request);
    save(*job, out);
    touch(id);
  }
}

}  // namespace hansa

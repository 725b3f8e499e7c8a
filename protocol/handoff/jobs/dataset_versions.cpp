#include "protocol/handoff/jobs/dataset_versions.hpp"

#include <algorithm>

#include "hansa/types/platform_user.hpp"

namespace hansa {

static const Volume* version_made_for(const JobRequest& reader, const JobRequest& maker, const std::string& name) {
  const auto& made = maker.datasets->made;
  const auto found = std::ranges::find(made, name, &Volume::name);
  const bool is_own = party_of(reader.user) == party_of(maker.user) &&
                      (is_platform_user(reader.user) || reader.home->by_token == maker.home->by_token);
  return is_own && found != made.end() ? &*found : nullptr;
}

// The newest version that a dependency of the job made, or null. If a dependency made none, its own dependencies count.
static const Volume* newest_version_for(const JobTable& jobs, const JobRecord& record, const std::string& name) {
  const Volume* newest = nullptr;
  std::set<JobId> seen;
  for (std::vector open{&record}; !open.empty();) {
    const auto& later = *open.back();
    open.pop_back();
    for (const auto& dependency : later.request->dependencies) {
      auto id = dependency.job;
      if (dependency.same_task && jobs.contains({id.store, id.number, later.id.task})) id.task = later.id.task;
      if (!seen.insert(id).second) continue;
      for (const auto& each : jobs.with_tasks(id)) {
        const auto* made = version_made_for(*record.request, *each.record.request, name);
        if (made == nullptr && !record.request->home->family_only) open.push_back(&each.record);
        if (made != nullptr && (newest == nullptr || made->version > newest->version)) newest = made;
      }
    }
  }
  return newest;
}

// If no earlier job made a version, the job keeps the version that was newest at its submission.
static std::variant<Shared<JobRequest>, Reason> with_newest_versions(const JobTable& jobs, const JobRecord& record) {
  auto request = *record.request;
  Reason lacking;
  for (auto& volume : request.volumes) {
    if (volume.kind != VolumeKind::dataset || std::ranges::count(request.datasets->awaited, volume.name) == 0) continue;
    const auto mount = volume.mount;
    if (const auto* made = newest_version_for(jobs, record, volume.name)) volume = *made;
    volume.mount = mount;
    if (volume.version == 0) lacking = {ReasonCode::dataset_never_came, {{"dataset", volume.name}}};
  }
  if (!lacking.empty()) return lacking;
  request.datasets.edit().awaited.clear();
  return Shared<JobRequest>(std::move(request));
}

void DatasetVersions::update(const JobRecord& record) {
  const auto& datasets = *record.request->datasets;
  awaiting_.erase(record.id);
  if (!is_final(record) && record.array->empty() && !datasets.awaited.empty()) awaiting_.insert(record.id);
  for (const auto& made : datasets.made) {
    std::erase_if(choices_, [&](const auto& each) {
      return std::ranges::count(each.second.asked->datasets->awaited, made.name) > 0;
    });
  }
}

std::variant<Shared<JobRequest>, Reason> DatasetVersions::choose(const JobTable& jobs, const JobRecord& record) {
  if (record.id.task == JobId::no_task || waits_by_task(*record.request)) return with_newest_versions(jobs, record);
  const auto [choice, is_new] = choices_.try_emplace(array_of(record.id));
  if (is_new || choice->second.asked != record.request)
    choice->second = {record.request, with_newest_versions(jobs, record)};
  return choice->second.chosen;
}

}  // namespace hansa

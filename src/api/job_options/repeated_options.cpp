#include "src/api/job_options/repeated_options.hpp"

#include <cmath>
#include <nlohmann/json.hpp>

#include "hansa/types/sessions/workspace_copy.hpp"
#include "hansa/types/site_abilities.hpp"
#include "src/api/job_options/mounts/mount_option.hpp"

namespace hansa::client {

OptionValues option_values(bool is_set) {
  return OptionValues(is_set ? 1 : 0);
}

OptionValues option_values(std::uint32_t number) {
  return {std::to_string(number)};
}

OptionValues option_values(const std::string& text) {
  return text.empty() ? OptionValues{} : OptionValues{text};
}

OptionValues option_values(const std::vector<std::string>& items) {
  std::string list;
  for (const auto& item : items) list.append(list.empty() ? "" : ",").append(item);
  return option_values(list);
}

OptionValues option_values(const std::vector<SiteName>& sites) {
  std::vector<std::string> names;
  for (const auto& site : sites) names.push_back(site.value);
  return option_values(names);
}

OptionValues repeat_gpu_memory(const JobRequest& request, const JobPayload&) {
  const auto mib = request.resources.card->memory_mib;
  return mib == 0 ? OptionValues()
                  : OptionValues{mib % 1'024 == 0 ? std::to_string(mib / 1'024) + "G" : std::to_string(mib) + "M"};
}

OptionValues repeat_pflops(const JobRequest& request, const JobPayload&) {
  return request.resources.pflops > 0 ? OptionValues{nlohmann::json(request.resources.pflops).dump()} : OptionValues{};
}

OptionValues repeat_pools(const JobRequest& request, const JobPayload&) {
  return request.resources.home_pools_only ? OptionValues{} : option_values(request.resources.pools);
}

OptionValues repeat_labels(const JobRequest& request, const JobPayload&) {
  auto labels = request.resources.labels;
  std::erase_if(labels, [](const auto& label) { return label.empty() || label.starts_with(ability_prefix); });
  return labels;
}

OptionValues repeat_prefer(const JobRequest& request, const JobPayload&) {
  if (!request.wishes.greenest && !request.wishes.names_fastest && request.wishes.prefer == Prefer::fastest) return {};
  return {std::string(request.wishes.greenest ? "greenest" : to_word(request.wishes.prefer))};
}

OptionValues repeat_speeds(const JobRequest& request, const JobPayload&) {
  std::vector<std::string> speeds;
  for (const auto& [model, factor] : request.wishes.speeds)
    speeds.push_back(model + "=" + nlohmann::json(factor).dump());
  return option_values(speeds);
}

// Omits a deadline from `sbatch --deadline`, which cancels a late job: no #HANSA line can express that.
OptionValues repeat_deadline(const JobRequest& request, const JobPayload&) {
  if (!request.wishes.deadline.known() || request.wishes.start_by.known()) return {};
  return {format_utc_seconds(request.wishes.deadline)};
}

OptionValues repeat_max_cost(const JobRequest& request, const JobPayload&) {
  if (request.home->cost_caps.empty()) return {};
  return {format_amount(request.home->cost_caps.back().amount)};
}

OptionValues repeat_within(const JobRequest& request, const JobPayload&) {
  if (request.wishes.within <= Duration{0}) return {};
  return {std::to_string(request.wishes.within.count()) + "us"};
}

OptionValues repeat_datasets(const JobRequest& request, const JobPayload&) {
  OptionValues values;
  for (const auto& wish : request.wishes.datasets) values.push_back(wish.name + (wish.required ? ":require" : ""));
  for (const auto& volume : request.volumes) {
    if (volume.kind == VolumeKind::dataset && !is_mount_volume(volume) && !is_home_volume(volume))
      values.push_back(volume.name + (volume.version == 0 ? "" : "@" + std::to_string(volume.version)));
  }
  return values;
}

OptionValues repeat_idle(const JobRequest&, const JobPayload& payload) {
  const auto idle_s = payload.passed_through.idle_s.value_or(0);
  return idle_s == 0 ? OptionValues{} : OptionValues{std::to_string(idle_s) + "s"};
}

OptionValues repeat_workspace(const JobRequest& request, const JobPayload&) {
  return option_values(workspace_name_in(request.volumes));
}

OptionValues repeat_workspace_copy(const JobRequest& request, const JobPayload&) {
  return option_values(copied_workspace_in(request.volumes));
}

OptionValues repeat_output_datasets(const JobRequest& request, const JobPayload&) {
  OptionValues values;
  for (const auto& output : request.datasets->outputs) values.push_back(output.name + "=" + output.folder);
  return values;
}

// A mounted data set is pinned to the version that the original job had.
OptionValues repeat_mounts(const JobRequest& request, const JobPayload&) {
  OptionValues values;
  for (const auto& mount : request.home->mounts) {
    const auto own = std::ranges::find(request.volumes, mount.dataset, &Volume::name);
    const auto version = own == request.volumes.end() || own->version == 0 ? "" : "@" + std::to_string(own->version);
    values.push_back(mount_text({mount.source, mount.path, mount.dataset + version, mount.writable}));
  }
  return values;
}

OptionValues repeat_on_partition(const JobRequest& request, const JobPayload&) {
  return request.on_partition == OnPartition::rerun ? OptionValues{"rerun"} : OptionValues{};
}

OptionValues repeat_reclaimable(const JobRequest& request, const JobPayload&) {
  if (!request.reclaimable.wished) return {};
  return {std::to_string(std::llround(seconds(request.reclaimable.least_notice))) + "s"};
}

OptionValues repeat_lease(const JobRequest& request, const JobPayload&) {
  if (request.on_partition != OnPartition::rerun) return {};
  return {std::to_string(std::llround(seconds(request.lease))) + "s"};
}

}  // namespace hansa::client

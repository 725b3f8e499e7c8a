#include "src/backends/kubernetes/pod_volumes.hpp"

#include <fcntl.h>

#include <filesystem>

#include "src/files/beneath.hpp"
#include "src/node/pod_link/mount_points.hpp"
#include "src/node/pod_link/pod_layout.hpp"

namespace hansa::kubernetes {
namespace {

std::string files_in_claim(const ClaimedVolume& volume) {
  return in_pod::claim + ("/" + volume.name) + "/files";
}

std::string copy_into_pod(const ClaimedVolume& volume, PodPlan& plan) {
  const auto number = std::ranges::find(plan.volumes, volume.source) - plan.volumes.begin();
  if (number == std::ssize(plan.volumes)) {
    plan.volumes.push_back(volume.source);
    plan.copied_bytes += volume.bytes;
  }
  return in_pod::volumes + ("/" + std::to_string(number));
}

// Refuses symbolic links in `part`, because the kubelet would follow them into other users' volumes in the claim.
bool has_without_links(const std::string& folder, const std::string& part) {
  return part.empty() || staging::open_beneath(open_folder(folder).get(), part, O_RDONLY | O_NONBLOCK).valid();
}

}  // namespace

// In the claim a volume is named after its folder in the daemon's cache. That name is never reused for other files.
Result<std::string> place_volume(const StagedVolume& staged, const std::string& part, const SiteName& site,
                                 PodPlan& plan) {
  constexpr std::uint64_t block_bytes = 4'096;
  if (!has_without_links(staged.folder, part)) return refusal({ReasonCode::mount_refused, {{"path", part}}});
  const ClaimedVolume volume{site.value + "-" + std::filesystem::path(staged.folder).parent_path().filename().string(),
                             staged.folder, staged.volume.bytes + staged.volume.files * block_bytes};
  if (!plan.claim.empty() && std::ranges::count(plan.claimed, volume.name, &ClaimedVolume::name) == 0)
    plan.claimed.push_back(volume);
  return (plan.claim.empty() ? copy_into_pod(volume, plan) : files_in_claim(volume)) + (part.empty() ? "" : "/" + part);
}

void copy_volumes_without_mount_points(std::vector<Bind>& mounts, PodPlan& plan) {
  for (const auto& inner : mounts) {
    const auto point = mount_point_of(inner, mounts);
    const auto holds_point = [&](const ClaimedVolume& each) { return path_is_within(point, files_in_claim(each)); };
    const auto volume = std::ranges::find_if(plan.claimed, holds_point);
    if (volume == plan.claimed.end()) continue;
    const auto claimed = files_in_claim(*volume);
    if (has_without_links(volume->source, point.substr(claimed.size() + 1))) continue;
    const auto copy = copy_into_pod(*volume, plan);
    for (auto& each : mounts) {
      if (path_is_within(each.source, claimed)) each.source.replace(0, claimed.size(), copy);
    }
    plan.claimed.erase(volume);
  }
}

}  // namespace hansa::kubernetes

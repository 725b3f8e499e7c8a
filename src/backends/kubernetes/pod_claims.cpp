// If a run's volumes are not in the site's claim yet, one small pod, the filler, first copies them there. Then the run
// is prepared again, with its real pods. A volume has one filler at a time, and stays while any run uses it.
#include "messages/pod_jobs.hpp"
#include "src/backends/kubernetes/pod_supervisor.hpp"
#include "src/backends/kubernetes/pod_view.hpp"
#include "src/node/pod_link/pod_layout.hpp"

namespace hansa::kubernetes {

bool PodSupervisor::waits_for_filler(const ClaimUse& use) const {
  const auto is_used = [&](const ClaimedVolume& volume) {
    return std::ranges::count(use.volumes, volume.name, &ClaimedVolume::name) > 0;
  };
  return std::ranges::any_of(runs_, [&](const auto& other) {
    return std::ranges::any_of(other.second.claim.fills, is_used) ||
           std::ranges::any_of(other.second.claim.removes, is_used);
  });
}

std::vector<ClaimedVolume> PodSupervisor::volumes_to_remove(const ClaimUse& use, std::uint64_t room_bytes) const {
  std::set<std::string> in_use;
  for (const auto& volume : use.volumes) in_use.insert(volume.name);
  for (const auto& [key, run] : runs_) {
    for (const auto& volume : run.claim.volumes) in_use.insert(volume.name);
    for (const auto& volume : run.claim.removes) in_use.insert(volume.name);
  }
  return claim_index_.to_remove(in_use, room_bytes);
}

std::vector<std::string> PodSupervisor::put_filler_first(PodRun& run, const PodPlan& plan, const PodPool& pool) {
  auto& use = run.claim;
  use.volumes = plan.claimed;
  use.waits = waits_for_filler(use);
  if (use.waits) return {};
  std::vector<std::string> sources;
  for (const auto& volume : use.volumes) {
    const bool is_whole = use.attempt.was_filled || claim_index_.is_whole(volume.name);
    claim_index_.note(volume, is_whole);
    if (is_whole) continue;
    use.fills.push_back(volume);
    sources.push_back(volume.source);
  }
  if (use.fills.empty()) return plan.volumes;
  use.removes = volumes_to_remove(use, use.attempt.room_bytes);
  for (const auto& volume : use.removes) claim_index_.note(volume, false);
  const auto name = group_of_pod(run.pods.front().name) + "-fill";
  const Filler filler{name, server_.secret_of(name), pool.default_image, use.fills, use.removes};
  run.pods = {{.name = name, .manifest = filler_manifest(run.pods.front().manifest, filler)}};
  return sources;
}

std::optional<FillAttempt> PodSupervisor::after_filler(const PodRun& run) const {
  const auto& report = run.pods.front().report;
  if (report.stage != PodStage::ready && !report.lacks_room) return std::nullopt;
  for (const auto& volume : run.claim.removes) claim_index_.forget(volume.name);
  if (!report.lacks_room) return FillAttempt{.was_filled = true};
  std::uint64_t bytes = 1;
  for (const auto& volume : run.claim.fills) bytes += volume.bytes;
  return FillAttempt{.copies = volumes_to_remove(run.claim, bytes).empty(), .room_bytes = bytes};
}

// Somebody may have emptied the claim. If the kubelet or the agent finds a volume missing, the claim is filled again.
std::optional<FillAttempt> PodSupervisor::next_attempt(const PodRun& run) const {
  const auto& use = run.claim;
  if (use.waits) return waits_for_filler(use) ? std::nullopt : std::optional(FillAttempt{});
  if (!use.fills.empty()) return after_filler(run);
  if (use.volumes.empty() || use.attempt.was_filled) return std::nullopt;
  const auto why = hindrance_of(run, now()).text;
  if (why.find("subPath") == why.npos && why != in_pod::volume_is_missing) return std::nullopt;
  for (const auto& volume : use.volumes) claim_index_.note(volume, false);
  return FillAttempt{};
}

bool PodSupervisor::look_at_claim(const RunKey& run_key, const PodRun& run) {
  const auto attempt = next_attempt(run);
  if (!attempt) return run.claim.waits;
  const auto key = run_key;
  const auto command = run.claim.command;
  drop(key);
  if (const auto prepared = prepare(*command, *attempt); !prepared) fail_start(key, reason_of(prepared.error()));
  look_at(key);
  return true;
}

Reason PodSupervisor::with_claim_named(const RunKey& key, const Reason& why) const {
  if (!runs_.contains(key) || runs_.at(key).claim.fills.empty()) return why;
  return {ReasonCode::pod_claim_not_filled, {{"claim", own_.volume_claim}, {"error", why}}};
}

}  // namespace hansa::kubernetes

// What a job sees (RunView), as parts of its pod's manifest: mounts, account and ports.
#pragma once

#include <string>
#include <vector>

#include "src/backends/kubernetes/pod_plan.hpp"

namespace hansa::kubernetes {

// `pod` has the agent's container first, and the job's second.
Json with_view(Json pod, const PodPlan& plan, const PodPool& pool);

struct Filler {
  std::string name;
  std::string secret;
  std::string image;  // only Hansa's agent runs in it; empty: the job's image
  std::vector<ClaimedVolume> fills;
  std::vector<ClaimedVolume> removes;
};

// Reduces a job's pod to its agent, with write access to the whole claim. The filler joins no queue and no gang.
Json filler_manifest(Json pod, const Filler& filler);

}  // namespace hansa::kubernetes

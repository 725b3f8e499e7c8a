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
  std::string image;  // nothing of it runs; empty: the job's
  std::vector<ClaimedVolume> fills;
  std::vector<ClaimedVolume> removes;
};

// The agent of a job's pod alone, with the whole claim to write to. It is in no queue and no gang.
Json filler_manifest(Json pod, const Filler& filler);

}  // namespace hansa::kubernetes

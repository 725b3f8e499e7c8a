// From a run to what its pods are: their image, size and mounts, and the spec of their wrappers.
#pragma once

#include <string>
#include <vector>

#include "src/backends/kubernetes/cluster/pod_pools.hpp"
#include "src/backends/shared/run/run_spec.hpp"
#include "src/backends/shared/settings.hpp"

namespace hansa::kubernetes {

// A folder of the pod's volume, shown in the job's container.
struct PodMount {
  std::string source;  // below the volume: "work"
  std::string path;
  bool is_read_only = true;
};

struct PodPlan {
  std::string run = {};
  std::string job = {};
  std::string image;
  bool asks_registry = false;  // also for an image that the node has: another user's login may have pulled it
  NodeResources per_node;
  std::size_t pods = 1;
  std::vector<PodMount> mounts = {};
  std::vector<std::string> volumes = {};  // their folders at the daemon
  std::string checkpoint = {};
  std::uint64_t disk_bytes_max = 0;  // 0: no limit
  Duration grace{0};
};

// `spec` comes as RunLayout has made it for the daemon's machine, and becomes that of the pods.
Result<PodPlan> plan_pods(const StartRun& command, const JobPayload& payload, const PodPool& pool,
                          const BackendSettings& settings, RunSpec& spec);

// The run without what only a pod can mount, for RunLayout.
StartRun without_mounts(StartRun command);

// "pod0", "pod[0-3]"
std::string host_list_of(std::size_t pods);

}  // namespace hansa::kubernetes

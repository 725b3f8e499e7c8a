// From a run to what its pods are: their image, size and mounts, and the spec of their wrappers.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "src/backends/kubernetes/claim_index.hpp"
#include "src/backends/kubernetes/cluster/pod_pools.hpp"
#include "src/backends/shared/settings.hpp"
#include "src/node/run/run_spec.hpp"

namespace hansa::kubernetes {

// With hostNetwork, each run needs ports of its own: one for srun, and MASTER_PORT.
inline constexpr int ports_per_run = 2;

struct PodPlan {
  std::string run = {};
  std::string job = {};
  std::string payer = {};
  std::string image;
  bool asks_registry = false;  // always pull: the node's cached copy may be another user's private image
  NodeResources per_node;
  std::size_t pods = 1;
  RunView view = {};                      // the sources of its mounts are paths in the agent's container
  std::vector<std::string> volumes = {};  // the daemon's folders of the volumes that are copied into each pod
  std::uint64_t copied_bytes = 0;         // the size of those volumes, the job's folder and Hansa's programs
  std::string claim = {};                 // the PersistentVolumeClaim for volumes; empty: none
  std::vector<ClaimedVolume> claimed = {};
  bool keeps_image = false;  // the image is mounted read-only
  int first_port = 0;        // 0: the pods have their own network
  std::string checkpoint = {};
  std::uint64_t disk_bytes_max = 0;        // 0: no limit
  Duration grace{0};                       // from Kubernetes' TERM to the job's death
  std::optional<Duration> copy_time = {};  // added to `grace` for sending files; nothing: results_grace
  std::string priority_class = {};         // empty: the template's
};

struct PodMeans {
  std::string claim;
  int free_port = 0;  // the first of `ports_per_run`
};

// `spec` is RunLayout's spec for the daemon's machine. It is rewritten in place for use inside the pods.
Result<PodPlan> plan_pods(const StartRun& command, const JobPayload& payload, const PodPool& pool,
                          const BackendSettings& settings, const PodMeans& means, RunSpec& spec);

// Removes the mounts and the account from the command, so that RunLayout does not set them up on the daemon's machine.
StartRun without_mounts(StartRun command);

// "pod0", "pod[0-3]"
std::string host_list_of(std::size_t pods);

}  // namespace hansa::kubernetes

// What the API server says of a pod, and what that means for its run. Texts are Kubernetes' own words.
#pragma once

#include <optional>
#include <string>

#include "src/backends/kubernetes/cluster/api_client.hpp"
#include "src/node/run/run_spec.hpp"

namespace hansa::kubernetes {

// An operator sets this annotation to "yes" to declare that nothing of the pod is alive.
inline constexpr const char* ended_annotation = "hansa/ended";

struct PodState {
  struct Cause {
    RunEnding ending = RunEnding::machine_restarted;
    std::string text;
  };

  std::string daemon_address;
  std::string node = {};     // empty: it is not scheduled
  std::string place = {};    // the value of the pod's place_label
  bool is_deleted = false;   // the pod may live on during its grace period, or on a node that is cut off
  bool is_taken_up = false;  // a kubelet has accepted the pod

  // Why the pod has not started.
  std::string waits_for;  // a normal wait: "ContainerCreating"
  std::string obstacle;   // a problem that may be transient: "Unschedulable: …"
  std::string failure;    // a permanent problem

  // Set only when the kubelet reports the container's end, or the operator declares it.
  bool job_has_ended = false;
  bool agent_has_ended = false;
  std::optional<Cause> cause;
};

PodState state_of_pod(const Json& pod);
std::string pod_name(const Json& pod);

bool is_over_quota(const ApiReply& reply);
bool is_transient_refusal(const ApiReply& reply);
std::string latest_warning(const Json& events);

}  // namespace hansa::kubernetes

// What the API server says of a pod, and what that means for its run. Texts are Kubernetes' own words.
#pragma once

#include <optional>
#include <string>

#include "src/backends/kubernetes/cluster/api_client.hpp"
#include "src/node/run/run_spec.hpp"

namespace hansa::kubernetes {

// With the value "yes": the operator's word that nothing of the pod is alive.
inline constexpr const char* ended_annotation = "hansa/ended";

struct PodState {
  struct Cause {
    RunEnding ending = RunEnding::machine_restarted;
    std::string text;
  };

  std::string daemon_address;
  std::string node = {};     // empty: it is not scheduled
  std::string place = {};    // its place_label
  bool is_deleted = false;   // it may live on for its grace, or on a node that is cut off
  bool is_taken_up = false;  // by a kubelet

  // Before the start.
  std::string waits_for;  // what takes its time: "ContainerCreating"
  std::string obstacle;   // what may pass: "Unschedulable: …"
  std::string failure;    // what will not

  // Only by the kubelet's or the operator's word.
  bool job_has_ended = false;
  bool agent_has_ended = false;
  std::optional<Cause> cause;
};

PodState state_of_pod(const Json& pod);
std::string pod_name(const Json& pod);

bool is_over_quota(const ApiReply& reply);
// Whether the same pod may be taken later.
bool is_passing_refusal(const ApiReply& reply);
// Of a list of events; empty: it has none.
std::string latest_warning(const Json& events);

}  // namespace hansa::kubernetes

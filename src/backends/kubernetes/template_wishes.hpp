// What an operator's pod template means for the jobs in its pods.
#pragma once

#include <cstdint>
#include <vector>

#include "hansa/types/reason.hpp"
#include "src/backends/kubernetes/cluster/json_fields.hpp"
#include "src/backends/kubernetes/cluster/pod_pools.hpp"

namespace hansa::kubernetes {

// The template's runAsUser. Without one: root if it has `runAsNonRoot: false`, and otherwise 65534.
std::uint32_t user_of_pods(const Json& pod_template);
std::uint32_t usual_user_of_pods(const KubernetesSettings& settings);

inline bool uses_host_network(const Json& pod_template) {
  return json_at(pod_template, {"spec", "hostNetwork"}) == true;
}

// These keys of a template are dropped, because with them the job's first process would not be process 1.
inline constexpr const char* keys_that_share_processes[] = {"shareProcessNamespace", "hostPID"};

// The labels for the container features that all of these pools offer, such as running as root.
std::vector<std::string> labels_of_views(const std::vector<PodPool>& pools);

std::vector<Reason> wishes_without_effect(const KubernetesSettings& settings);

}  // namespace hansa::kubernetes

// What an operator's pod template means for the jobs in its pods.
#pragma once

#include <cstdint>
#include <vector>

#include "hansa/types/reason.hpp"
#include "src/backends/kubernetes/cluster/json_fields.hpp"
#include "src/backends/kubernetes/cluster/pod_pools.hpp"

namespace hansa::kubernetes {

// The user that it names; else root with `runAsNonRoot: false`; else 65534.
std::uint32_t user_of_pods(const Json& pod_template);
// That of the template for all pools.
std::uint32_t usual_user_of_pods(const KubernetesSettings& settings);

inline bool uses_host_network(const Json& pod_template) {
  return json_at(pod_template, {"spec", "hostNetwork"}) == true;
}

// With these the job's first process would not be process 1, so they are dropped.
inline constexpr const char* keys_that_share_processes[] = {"shareProcessNamespace", "hostPID"};

// What jobs can ask of their view in all of these pools.
std::vector<std::string> labels_of_views(const std::vector<PodPool>& pools);

// What the site's templates ask for that can have no effect.
std::vector<Reason> wishes_without_effect(const KubernetesSettings& settings);

}  // namespace hansa::kubernetes

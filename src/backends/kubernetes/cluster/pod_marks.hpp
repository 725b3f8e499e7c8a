// The labels and annotations by which a site recognises its pods, and what a pod requests beside its job's share.
#pragma once

#include <cstdint>

namespace hansa::kubernetes {

inline constexpr const char* site_label = "hansa/site";
inline constexpr const char* job_label = "hansa/job";
inline constexpr const char* payer_label = "hansa/payer";
inline constexpr const char* group_label = "hansa/group";   // the pods of one start of a job; their names begin with it
inline constexpr const char* place_label = "hansa/place";   // the same for pods that were planned for one node
inline constexpr const char* run_annotation = "hansa/run";  // file_name() of the run
// "a100:3": the pool and node number that the planner gave this pod. The pod counts there until its real node is known.
inline constexpr const char* place_annotation = "hansa/place";

// The size of the agent's container, unless the template or a LimitRange says otherwise (pod_size.hpp).
inline constexpr std::uint64_t agent_request_millicores = 10, agent_request_mib = 16;
inline constexpr std::uint64_t agent_limit_millicores = 1'000, agent_limit_mib = 256;
inline constexpr std::uint64_t least_request_mib = 64;

}  // namespace hansa::kubernetes

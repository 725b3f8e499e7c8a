// How a site knows its pods again, and what they take beside their job's share.
#pragma once

#include <cstdint>

namespace hansa::kubernetes {

inline constexpr const char* site_label = "hansa/site";
inline constexpr const char* run_annotation = "hansa/run";  // file_name() of the run
// "a100:3": the pool, and the node in it that the planner gave this pod. It counts there until it is on a known node.
inline constexpr const char* place_annotation = "hansa/place";

// The container beside the job's. Its requests are taken out of the job's, so that a pod requests what its job asked
// for; its limits come on top.
inline constexpr std::uint64_t agent_request_millicores = 10, agent_request_mib = 16;
inline constexpr std::uint64_t agent_limit_millicores = 1'000, agent_limit_mib = 256;
// Of a job that names no memory.
inline constexpr std::uint64_t least_request_mib = 64;

}  // namespace hansa::kubernetes

// A service is an array with a name, and its tasks are its replicas (docs/users/services.md).
//
// The array always holds one waiting task, and its throttle is the number of replicas. The origin never splits that
// task off by itself: src/platform/services decides when a replica starts.
#pragma once

#include "hansa/types/job.hpp"

namespace hansa {

inline constexpr const char* service_port = "api";
inline constexpr std::uint32_t replicas_max = 100;

inline bool is_of_service(const JobRequest& request) {
  return !request.home->options->service.empty();
}

}  // namespace hansa

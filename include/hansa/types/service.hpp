// A service is an array with a name, and its tasks are its replicas (docs/users/services.md).
//
// The array's limit on parallel tasks is the number of replicas. One task always stays pending in the array, and
// becomes a replica only when src/platform/services asks for one.
#pragma once

#include "hansa/types/job.hpp"

namespace hansa {

inline constexpr const char* service_port = "api";
inline constexpr std::uint32_t replicas_max = 100;

inline bool is_of_service(const JobRequest& request) {
  return !request.home->options->service.empty();
}

}  // namespace hansa

// How a host decides the memory of a guest that does not ask for an amount.
#pragma once

#include <algorithm>
#include <string>
#include <vector>

#include "hansa/types/guests/denial.hpp"
#include "hansa/types/job.hpp"

namespace hansa {

inline bool gets_memory_share(const ResourceRequest& request, const std::vector<std::string>& host_labels) {
  return request.per_node.memory_mib == 0 && std::ranges::count(host_labels, memory_by_share_label) > 0;
}

inline Shared<JobRequest> as_guest_of(Shared<JobRequest> request, const std::vector<std::string>& host_labels) {
  const bool by_share = gets_memory_share(request->resources, host_labels);
  if (by_share != request->resources.memory_by_share) request.edit().resources.memory_by_share = by_share;
  return request;
}

}  // namespace hansa

// NetworkPolicies: each run's is there before its pods, and goes after them.
//
// Threading: of the supervisor's loop.
#pragma once

#include <atomic>

#include "src/backends/kubernetes/pod_calls.hpp"

namespace hansa::kubernetes {

std::string path_of_policies(const ApiClient& client);

class NetworkPolicies {
 public:
  // Unless they `are_needed`, pods start without one where the cluster refuses it.
  NetworkPolicies(ApiClient& client, PodCalls& calls, const SiteName& site, bool are_needed)
      : client_(client), calls_(calls), site_(site), are_needed_(are_needed) {}

  // A request for PodCalls' thread.
  std::function<ApiReply()> provider_of(const Json& policy);
  // Deletes those without pods, also of an earlier daemon.
  void sweep(const std::function<bool(const std::string& group)>& has_pods);

 private:
  ApiClient& client_;
  PodCalls& calls_;
  const SiteName& site_;
  const bool are_needed_;
  std::set<std::string> names_;  // that may exist
  bool is_listed_ = false;
  std::atomic<std::int64_t> refused_until_us_ = 0;
};

}  // namespace hansa::kubernetes

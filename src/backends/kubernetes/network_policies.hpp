// NetworkPolicies: creates each run's NetworkPolicy before its pods, and deletes it after them.
//
// Threading: only the supervisor's loop calls it.
#pragma once

#include <atomic>

#include "src/backends/kubernetes/pod_calls.hpp"

namespace hansa::kubernetes {

std::string path_of_policies(const ApiClient& client);

class NetworkPolicies {
 public:
  // If `are_needed` is false, pods start without a policy when the cluster refuses to create one.
  NetworkPolicies(ApiClient& client, PodCalls& calls, const SiteName& site, bool are_needed)
      : client_(client), calls_(calls), site_(site), are_needed_(are_needed) {}

  // A request that creates the policy, to run on PodCalls' thread. Null for ten seconds after the cluster refused one.
  std::function<ApiReply()> provider_of(const Json& policy);
  // Deletes the policies that have no pods, including those that an earlier daemon left.
  void sweep(const std::function<bool(const std::string& group)>& has_pods);

 private:
  ApiClient& client_;
  PodCalls& calls_;
  const SiteName& site_;
  const bool are_needed_;
  std::set<std::string> names_;  // the policies that may exist in the cluster
  bool is_listed_ = false;
  std::atomic<std::int64_t> refused_until_us_ = 0;
};

}  // namespace hansa::kubernetes

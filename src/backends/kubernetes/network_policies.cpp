#include "src/backends/kubernetes/network_policies.hpp"

#include "src/backends/kubernetes/cluster/json_fields.hpp"
#include "src/backends/kubernetes/cluster/pod_marks.hpp"
#include "src/backends/kubernetes/pod_state.hpp"
#include "src/node/run/run_files.hpp"

namespace hansa::kubernetes {

std::string path_of_policies(const ApiClient& client) {
  return "/apis/networking.k8s.io/v1/namespaces/" + client.namespace_name() + "/networkpolicies";
}

std::function<ApiReply()> NetworkPolicies::provider_of(const Json& policy) {
  constexpr std::int64_t ask_again_us = 10'000'000;
  if (boottime_us() < refused_until_us_) return nullptr;
  names_.insert(pod_name(policy));
  return [this, policy] {
    auto reply = create_object(client_, path_of_policies(client_), policy);
    if (reply.ok() || are_needed_ || (is_transient_refusal(reply) && !is_over_quota(reply))) return reply;
    refused_until_us_ = boottime_us() + ask_again_us;
    return ApiReply{.status = 200};
  };
}

void NetworkPolicies::sweep(const std::function<bool(const std::string& group)>& has_pods) {
  const auto list = [this] {
    return client_.call("GET", path_of_policies(client_) + "?labelSelector=" + site_label + "%3D" + site_.value);
  };
  if (!is_listed_) {
    calls_.ask("list policies", list, [this](const ApiReply& reply) {
      is_listed_ = !is_transient_refusal(reply);
      for (const auto& each : array_at(reply.body, {"items"})) names_.insert(pod_name(each));
    });
  }
  for (const auto& name : names_) {
    if (has_pods(name)) continue;
    const auto request = [this, name] { return client_.call("DELETE", path_of_policies(client_) + "/" + name); };
    calls_.ask("delete policy " + name, request, [this, name](const ApiReply& reply) {
      if (!is_transient_refusal(reply)) names_.erase(name);
    });
  }
}

}  // namespace hansa::kubernetes

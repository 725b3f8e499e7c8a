#include "src/backends/kubernetes/cluster/rights.hpp"

#include "src/backends/kubernetes/cluster/json_fields.hpp"

namespace hansa::kubernetes {

std::vector<std::string> missing_rights(ApiClient& client, const KubernetesSettings& settings) {
  std::vector<std::pair<std::string, std::vector<std::string>>> needed{
      {"pods", {"create", "get", "list", "watch", "patch", "delete"}},
      {"configmaps", {"create", "get", "list", "delete"}},
      {"resourcequotas", {"list", "watch"}}};
  if (settings.network_policies_enforced) needed.push_back({"networkpolicies", {"create", "list", "delete"}});
  const auto& name = client.namespace_name();
  std::vector<std::string> missing;
  for (const auto& [resource, verbs] : needed) {
    for (const auto& verb : verbs) {
      Json review{{"apiVersion", "authorization.k8s.io/v1"}, {"kind", "SelfSubjectAccessReview"}};
      review["spec"]["resourceAttributes"] = {{"namespace", name}, {"verb", verb}, {"resource", resource}};
      if (resource == "networkpolicies") review["spec"]["resourceAttributes"]["group"] = "networking.k8s.io";
      const auto reply = client.call("POST", "/apis/authorization.k8s.io/v1/selfsubjectaccessreviews", review);
      if (!reply.ok()) return {"the login's rights can't be checked: " + reply.problem};
      if (json_at(reply.body, {"status", "allowed"}) == true) continue;
      missing.push_back("the login may not " + verb + " " + resource + " in the namespace " + name +
                        "; add that to its Role");
    }
  }
  return missing;
}

}  // namespace hansa::kubernetes

#include "src/backends/kubernetes/cluster/pod_pools.hpp"

#include <fstream>

#include "hansa/types/architecture.hpp"
#include "src/backends/kubernetes/cluster/list_watch.hpp"
#include "src/backends/kubernetes/cluster/node_match.hpp"
#include "src/backends/kubernetes/cluster/pool_discovery.hpp"
#include "src/backends/kubernetes/cluster/pool_settings.hpp"
#include "src/os/replace_file.hpp"

namespace hansa::kubernetes {
namespace {

// What pools are made of, without the operator's settings: "nodes", "resident" and "quotas".
using Survey = Json;

Json surveyed_node(const Json& node) {
  return {{"metadata", {{"labels", json_at(node, {"metadata", "labels"})}}},
          {"spec", {{"taints", json_at(node, {"spec", "taints"})}}},
          {"status",
           {{"capacity", json_at(node, {"status", "capacity"})},
            {"allocatable", json_at(node, {"status", "allocatable"})}}}};
}

// Of the pods, it has what the resident ones request on each node. What may not be read is left out.
Result<Survey> ask_for_survey(ApiClient& client) {
  const StopFlag never;
  Survey survey = Json::object();
  const auto name_of = [](const Json& object) { return string_at(object, {"metadata", "name"}); };
  const auto has_failed = [](const ApiReply& reply) { return !reply.ok() && reply.status != status_forbidden; };
  auto reply = list_objects(client, "/api/v1/nodes", never,
                            [&](const Json& node) { survey["nodes"][name_of(node)] = surveyed_node(node); });
  if (has_failed(reply)) return unreachable(reply.problem);
  std::map<std::string, Amounts> resident;
  const auto add_pod = [&](const Json& pod) {
    if (const auto facts = pod_facts(pod, {}, {}); facts && facts->is_resident)
      add_amounts(resident[facts->node], facts->requests);
  };
  const auto add_quota = [&](const Json& quota) {
    survey["quotas"][name_of(quota)]["spec"] = json_at(quota, {"spec"});
  };
  reply = survey.contains("nodes") ? list_objects(client, "/api/v1/pods", never, add_pod)
                                   : list_objects(client, client.path_of("resourcequotas"), never, add_quota);
  if (has_failed(reply)) return unreachable(reply.problem);
  survey["resident"] = resident;
  return survey;
}

ClusterFacts facts_of_survey(const Survey& survey) {
  ClusterFacts facts;
  for (const auto& [name, node] : object_at(survey, {"nodes"}))
    (facts.nodes ? *facts.nodes : facts.nodes.emplace())[name] = node_facts(node);
  for (const auto& [name, quota] : object_at(survey, {"quotas"})) facts.quotas[name] = quota_facts(quota);
  for (const auto& [node, amounts] : object_at(survey, {"resident"})) {
    auto& pod = facts.pods[node] = {.node = node, .is_resident = true};
    for (const auto& [name, amount] : object_at(amounts, {}))
      pod.requests[name] = amount.is_number() ? amount.get<double>() : 0;
  }
  return facts;
}

// The state folder is not made here: `hansad --check` changes nothing.
Result<Survey> survey_now_or_before(ApiClient& client, const std::string& state_folder) {
  const auto file = state_folder + "/kubernetes-pools.json";
  auto survey = ask_for_survey(client);
  if (state_folder.empty()) return survey;
  if (survey) return replace_file(file, dumped(*survey), {}), survey;
  std::ifstream kept(file);
  auto before = Json::parse(kept, nullptr, false);
  return before.is_object() ? before : survey;
}

Result<std::vector<PodPool>> discover_pools(ApiClient& client, const KubernetesSettings& settings,
                                            const std::string& state_folder) {
  const auto survey = survey_now_or_before(client, state_folder);
  if (!survey) return unreachable("the site's pools can't be found: " + survey.error().text);
  const auto facts = facts_of_survey(*survey);
  const auto apply = [&](PodPool& pool) { return apply_pool_settings(settings, pool); };
  auto pools = (facts.nodes ? pools_of_nodes : pools_of_quota)(facts, settings.resources, apply);
  if (!pools || !pools->empty()) return pools;
  if (facts.nodes)
    return usage_error(
        "no node of the cluster takes the site's pods; check kubernetes.selectors and kubernetes.tolerations");
  return usage_error("the login sees no nodes, and no quota of cores or accelerators in the namespace " +
                     client.namespace_name() + "; declare a [[pool]] in hansad.toml");
}

Result<std::vector<PodPool>> complete_pools(const std::vector<Pool>& declared, const KubernetesSettings& settings) {
  std::vector<PodPool> pools;
  for (const auto& pool : declared) {
    auto& made = pools.emplace_back(PodPool{.pool = pool});
    if (pool.has_accelerators()) {
      made.resource = last_for_pool(settings.resources, pool.name).value_or(usual_resource(pool.model));
      if (made.resource.empty()) {
        return usage_error("pool " + pool.name + ": the resource of " + pool.model + " is not known; add \"" +
                           pool.name + "=VENDOR/NAME\" to kubernetes.resources");
      }
    }
    if (const auto applied = apply_pool_settings(settings, made); !applied) return applied.error();
    if (selected_architecture(made) == architecture_of(pool)) continue;
    return usage_error("pool " + pool.name + " is for " + cluster_architecture(pool) +
                       ", but its selector names another " + architecture_label +
                       "; declare the pool with that architecture");
  }
  return pools;
}

}  // namespace

Result<std::vector<PodPool>> find_pools(ApiClient& client, const KubernetesSettings& settings,
                                        const std::vector<Pool>& declared, const std::string& state_folder) {
  auto pools = declared.empty() ? discover_pools(client, settings, state_folder) : complete_pools(declared, settings);
  if (const auto named = pools ? check_pool_names(settings, *pools) : success(); !named) return named.error();
  return pools;
}

}  // namespace hansa::kubernetes

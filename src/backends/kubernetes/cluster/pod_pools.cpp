#include "src/backends/kubernetes/cluster/pod_pools.hpp"

#include <fstream>

#include "hansa/types/architecture.hpp"
#include "messages/cluster.hpp"
#include "src/backends/kubernetes/cluster/list_watch.hpp"
#include "src/backends/kubernetes/cluster/node_match.hpp"
#include "src/backends/kubernetes/cluster/node_models.hpp"
#include "src/backends/kubernetes/cluster/pod_size.hpp"
#include "src/backends/kubernetes/cluster/pool_discovery.hpp"
#include "src/backends/kubernetes/cluster/pool_settings.hpp"
#include "src/backends/shared/cards/card_settings.hpp"
#include "src/base/os/replace_file.hpp"

namespace hansa::kubernetes {
namespace {

// The cluster's facts from which pools are made, with the keys "nodes", "resident", "quotas" and "ranges".
using Survey = Json;
constexpr const char* survey_file = "/kubernetes-pools.json";

Json surveyed_node(const Json& node) {
  return {
      {"metadata", {{"name", json_at(node, {"metadata", "name"})}, {"labels", json_at(node, {"metadata", "labels"})}}},
      {"spec", {{"taints", json_at(node, {"spec", "taints"})}}},
      {"status",
       {{"capacity", json_at(node, {"status", "capacity"})},
        {"allocatable", json_at(node, {"status", "allocatable"})}}}};
}

// Lists the cluster's nodes, quotas, LimitRanges and pods, and skips what the site may not read. The pods go to `pods`.
Result<Survey> ask_for_survey(ApiClient& client, const SiteName& site, std::map<std::string, PodFacts>& pods) {
  const StopFlag never;
  Survey survey = Json::object();
  std::optional<Error> failure;
  const auto list = [&](const std::string& path, const std::function<void(Json)>& add) {
    if (failure) return;
    const auto reply = list_objects(client, path, never, add);
    if (!reply.ok() && reply.status != status_forbidden) failure = unreachable(reply.problem);
  };
  const auto entry = [&](const char* kind, const Json& object) -> Json& {
    return survey[kind][string_at(object, {"metadata", "name"})];
  };
  list("/api/v1/nodes", [&](const Json& node) { entry("nodes", node) = surveyed_node(node); });
  list(client.path_of("resourcequotas"),
       [&](const Json& quota) { entry("quotas", quota)["spec"] = json_at(quota, {"spec"}); });
  list(client.path_of("limitranges"),
       [&](const Json& range) { entry("ranges", range)["spec"] = json_at(range, {"spec"}); });
  std::map<std::string, Amounts> resident;
  list(survey.contains("nodes") ? "/api/v1/pods" : client.path_of("pods"), [&](const Json& pod) {
    const auto facts = pod_facts(pod, client.namespace_name(), site.value);
    if (facts) pods.emplace(std::to_string(pods.size()), *facts);
    if (facts && facts->is_resident) add_amounts(resident[facts->node], facts->requests);
  });
  if (failure) return *failure;
  survey["resident"] = resident;
  return survey;
}

ClusterFacts facts_of_survey(const Survey& survey) {
  ClusterFacts facts;
  for (const auto& [name, node] : object_at(survey, {"nodes"}))
    (facts.nodes ? *facts.nodes : facts.nodes.emplace())[name] = node_facts(node);
  for (const auto& [name, quota] : object_at(survey, {"quotas"})) facts.quotas[name] = quota_facts(quota);
  for (const auto& [name, range] : object_at(survey, {"ranges"})) facts.ranges[name] = range_facts(range);
  for (const auto& [node, amounts] : object_at(survey, {"resident"})) {
    auto& pod = facts.pods[node] = {.node = node, .is_resident = true};
    for (const auto& [name, amount] : object_at(amounts, {}))
      pod.requests[name] = amount.is_number() ? amount.get<double>() : 0;
  }
  return facts;
}

Json json_of_file(const std::string& path) {
  std::ifstream file(path);
  return Json::parse(file, nullptr, false);
}

PoolOrigins origins_in(const Json& kept) {
  PoolOrigins origins;
  for (const auto& [node, pool] : object_at(kept, {"nodes"})) origins.pool_of_node[node] = string_at(pool, {});
  for (const auto& [pool, names] : object_at(kept, {"former_pools"})) {
    for (const auto& name : array_at(names, {})) origins.former_pools[pool].push_back(string_at(name, {}));
  }
  return origins;
}

Result<FoundPools> complete_pools(const std::vector<Pool>& declared, const KubernetesSettings& settings) {
  std::vector<PodPool> pools;
  for (const auto& pool : declared) {
    auto& made = pools.emplace_back(PodPool{.pool = pool, .may_grow = true});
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
  if (const auto named = check_pool_names(settings, pools); !named) return named.error();
  return FoundPools{std::move(pools)};
}

}  // namespace

PoolFinder::PoolFinder(KubernetesSettings settings, std::vector<Pool> declared, std::string state_folder, Use use)
    : settings_(std::move(settings)), declared_(std::move(declared)), state_folder_(std::move(state_folder)) {
  const auto kept = json_of_file(names_file());
  for (const auto& [kind, name] : object_at(kept, {})) {
    if (name.is_string()) names_[kind] = string_at(name, {});
  }
  const auto apply = [this](PodPool& pool) { return apply_pool_settings(settings_, pool); };
  if (!kept.is_object())
    names_ = earlier_names(facts_of_survey(json_of_file(state_folder_ + survey_file)), settings_.resources, apply);
  origins_ = origins_in(json_of_file(origins_file()));
  if (use == to_check) state_folder_.clear();
}

Result<FoundPools> PoolFinder::ask(ApiClient& client, const SiteName& site) {
  const auto file = state_folder_ + survey_file;
  std::map<std::string, PodFacts> pods;
  const auto survey = ask_for_survey(client, site, pods);
  was_answered_ = survey.ok();
  if (!survey) {
    const auto before = state_folder_.empty() ? Json() : json_of_file(file);
    if (before.is_object() || !declared_.empty()) return find_in(facts_of_survey(before));
    if (!state_folder_.empty()) return FoundPools{};
    return unreachable("the site's pools can't be found: " + survey.error().text);
  }
  if (!state_folder_.empty()) replace_file(file, dumped(*survey), {});
  auto facts = facts_of_survey(*survey);
  facts.pods = std::move(pods);
  return find_in(facts);
}

Result<FoundPools> PoolFinder::discover(const ClusterFacts& facts) {
  const auto apply = [&](PodPool& pool) { return apply_pool_settings(settings_, pool); };
  const auto names_before = names_;
  auto origins = origins_;
  auto pools = facts.nodes ? pools_of_nodes(facts, settings_.resources, apply, names_, origins)
                           : pools_of_quota(facts, settings_.resources, apply);
  if (!pools) {
    names_ = names_before;
    return pools.error();
  }
  if (!state_folder_.empty() && (names_ != names_before || ::access(names_file().c_str(), F_OK) != 0))
    replace_file(names_file(), dumped(names_), {});
  if (std::exchange(origins_, origins) != origins && !state_folder_.empty())
    replace_file(origins_file(), dumped({{"nodes", origins.pool_of_node}, {"former_pools", origins.former_pools}}), {});
  FoundPools found{std::move(*pools)};
  if (found.pools.empty())
    found.warnings.emplace_back(facts.nodes ? ReasonCode::no_node_takes_pods : ReasonCode::no_nodes_and_no_quota);
  for (const auto& [pool, key] : missing_pools(settings_, found.pools))
    found.warnings.push_back({ReasonCode::pool_is_away, {{"key", key}, {"pool", pool}}});
  for (const auto& resource : unknown_resources(facts, settings_.resources))
    found.warnings.push_back({ReasonCode::resource_unknown, {{"resource", resource}}});
  return found;
}

// Reads memory and driver from the labels of NVIDIA's GPU Feature Discovery. A memory size that was declared stays.
static void measure_cards(const ClusterFacts& facts, PodPool& pool) {
  if (!facts.nodes || !pool.resource.starts_with("nvidia.com/")) return;
  CardFacts weakest;
  for (const auto& [name, node] : *facts.nodes) {
    const auto driver = node.label("nvidia.com/cuda.driver-version.major");
    if (is_node_of(pool, node))
      add_card({std::strtoull(node.label(pool.resource + ".memory").c_str(), nullptr, 10),
                cuda_of_driver(driver.empty() ? node.label("nvidia.com/cuda.driver.major") : driver)},
               weakest);
  }
  pool.pool.card = {pool.pool.card.memory_mib > 0 ? pool.pool.card.memory_mib : weakest.memory_mib, weakest.cuda};
}

Result<FoundPools> PoolFinder::find_in(const ClusterFacts& facts) {
  auto found = declared_.empty() ? discover(facts) : complete_pools(declared_, settings_);
  if (!found) return found;
  for (auto& each : found->pools) {
    if (sidecars_.contains(each.pool.name)) each.admitted_sidecars = sidecars_.at(each.pool.name);
    size_pool(facts, each);
    measure_cards(facts, each);
  }
  return found;
}

bool PoolFinder::learn_admitted(const std::string& pool, const Json& pod) {
  if (std::ranges::count(array_at(pod, {"spec", "containers"}), "job", role_of_container) == 0) return false;
  const auto sidecars = sidecars_of(pod);
  return std::exchange(sidecars_[pool], sidecars) != sidecars;
}

}  // namespace hansa::kubernetes

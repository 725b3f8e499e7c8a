#include "src/backends/kubernetes/pod_steering.hpp"

#include "src/backends/kubernetes/cluster/pod_marks.hpp"
#include "src/backends/kubernetes/pod_tenancy.hpp"

namespace hansa::kubernetes {
namespace {

constexpr const char* preferred_terms = "preferredDuringSchedulingIgnoredDuringExecution";
// Keeps the manifest small in a cluster of thousands of nodes.
constexpr std::size_t named_nodes_max = 256;

Json requirement(const char* key, const char* relation, const std::vector<std::string>& values = {}) {
  return {{"key", key}, {"operator", relation}, {"values", values}};
}

// A matchFields requirement takes only one value, so each node gets its own.
template <class Names>
void exclude_nodes(const Names& nodes, Json& term) {
  for (const auto& node : nodes) {
    if (term["matchFields"].size() < named_nodes_max)
      term["matchFields"].push_back(requirement("metadata.name", "NotIn", {node}));
  }
}

Json& new_preference(Json& affinity) {
  return affinity["nodeAffinity"][preferred_terms].emplace_back(Json{{"weight", 100}})["preference"];
}

void add_wish_about_pods(Json& kind, int weight, const std::vector<Json>& requirements) {
  auto& term = kind[preferred_terms].emplace_back(Json{{"weight", weight}})["podAffinityTerm"];
  term["topologyKey"] = "kubernetes.io/hostname";
  term["labelSelector"]["matchExpressions"] = requirements;
}

void steer_by_nodes(const Steering& steering, Json& affinity) {
  for (std::size_t i = 0; i < std::min(steering.planned.size(), named_nodes_max); ++i) {
    const auto node = steering.node_at(steering.planned[i]);
    if (!node.empty() && !steering.shunned.contains(node))
      new_preference(affinity)["matchFields"].push_back(requirement("metadata.name", "In", {node}));
  }
  if (steering.places.barred.empty()) return;
  auto& terms = affinity["nodeAffinity"]["requiredDuringSchedulingIgnoredDuringExecution"]["nodeSelectorTerms"];
  if (terms.empty()) terms.emplace_back();
  for (auto& term : terms) exclude_nodes(steering.places.barred, term);
}

// Without node names, steer by this site's other pods: towards those planned for the same node, and away from the rest.
void steer_by_pods(const Steering& steering, const Json& labels, Json& affinity) {
  std::vector<std::string> places;
  for (const auto node : steering.planned) places.push_back(place_in(steering.pool, node));
  const auto of_site = requirement(site_label, "In", {string_at(labels, {site_label})});
  const auto of_other_runs = requirement(group_label, "NotIn", {string_at(labels, {group_label})});
  add_wish_about_pods(affinity["podAffinity"], 10, {of_site, of_other_runs, requirement(place_label, "In", places)});
  add_wish_about_pods(affinity["podAntiAffinity"], 1, {of_site, requirement(place_label, "NotIn", places)});
  if (steering.has_accelerators) return;
  auto& plain = new_preference(affinity)["matchExpressions"];
  for (const char* key : {"nvidia.com/gpu.present", "nvidia.com/gpu.product", "amd.com/gpu.product-name", "accelerator",
                          "accelerator/huawei-npu", "node.kubernetes.io/npu.chip.name"})
    plain.push_back(requirement(key, "DoesNotExist"));
}

void steer(const Steering& steering, const Json& labels, Json& affinity) {
  if (!steering.shunned.empty()) exclude_nodes(steering.shunned, new_preference(affinity));
  if (steering.places.sees_nodes) steer_by_nodes(steering, affinity);
  if (!steering.places.sees_nodes && steering.shunned.empty()) steer_by_pods(steering, labels, affinity);
  if (steering.planned.size() > 1 && (steering.places.sees_nodes || steering.shunned.empty()))
    add_wish_about_pods(affinity["podAntiAffinity"], 100,
                        {requirement(group_label, "In", {string_at(labels, {group_label})})});
}

}  // namespace

bool Steering::needs_new_node() const {
  return places.sees_nodes &&
         std::ranges::any_of(planned, [this](std::uint32_t node) { return node_at(node).empty(); });
}

std::string place_in(const std::string& pool, std::uint32_t node) {
  return label_value(pool + "." + std::to_string(node));
}

Json steered(Json manifest, const Steering& steering) {
  try {
    steer(steering, manifest["metadata"]["labels"], manifest["spec"]["affinity"]);
  } catch (const Json::type_error&) {
    // The template's affinity is malformed, and the API server will say where.
  }
  return manifest;
}

}  // namespace hansa::kubernetes

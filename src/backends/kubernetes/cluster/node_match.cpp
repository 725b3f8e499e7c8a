#include "src/backends/kubernetes/cluster/node_match.hpp"

#include <algorithm>
#include <cmath>

#include "hansa/types/letter_case.hpp"
#include "src/backends/kubernetes/cluster/node_models.hpp"

namespace hansa::kubernetes {
namespace {

bool meets_expression(const NodeFacts& node, const Json& expression) {
  const auto key = string_at(expression, {"key"}), relation = string_at(expression, {"operator"});
  const auto& values = array_at(expression, {"values"});
  const bool has = node.labels.contains(key), is_in = has && std::ranges::count(values, Json(node.label(key))) > 0;
  if (relation == "In" || relation == "NotIn") return is_in == (relation == "In");
  if (relation == "Exists" || relation == "DoesNotExist") return has == (relation == "Exists");
  if (!has || values.empty()) return false;
  const auto own = thousandths_of(node.label(key)), bound = thousandths_of(string_at(values[0], {}));
  return relation == "Gt" ? own > bound : own < bound;
}

bool meets_field(const NodeFacts& node, const Json& field) {
  const bool is_in = std::ranges::count(array_at(field, {"values"}), Json(node.name)) > 0;
  return is_in == (string_at(field, {"operator"}) == "In");
}

bool meets_affinity(const NodeFacts& node, const Json& pod_template) {
  const auto& terms = array_at(pod_template, {"spec", "affinity", "nodeAffinity",
                                              "requiredDuringSchedulingIgnoredDuringExecution", "nodeSelectorTerms"});
  return terms.empty() || std::ranges::any_of(terms, [&](const Json& term) {
           return std::ranges::all_of(array_at(term, {"matchExpressions"}),
                                      [&](const Json& each) { return meets_expression(node, each); }) &&
                  std::ranges::all_of(array_at(term, {"matchFields"}),
                                      [&](const Json& each) { return meets_field(node, each); });
         });
}

// A declared pool gets MIG or time-shared slices only if its model, its resource or a product selector allows them.
bool takes_slices(const PodPool& pool) {
  const auto model = in_lower_case(pool.pool.model);
  return model.find("mig") != model.npos || model.find("shared") != model.npos ||
         model.find_first_of("0123456789") == model.npos || !slice_of_node({}, pool.resource).empty() ||
         pool.selector.contains(pool.resource + ".product");
}

}  // namespace

std::string size_of_node(const NodeFacts& node, const std::string& resource) {
  const auto size = whole_resources(node.capacity, resource);
  const auto memory_step = std::lround(4 * std::log2(static_cast<double>(size.memory_mib + 1)));
  return std::to_string(size.accelerators) + "/" + std::to_string(size.cores) + "/" + std::to_string(memory_step);
}

bool is_selected(const PodPool& pool, const NodeFacts& node) {
  for (const auto& [name, value] : object_at(pool.selector, {})) {
    if (!node.labels.contains(name) || value != node.label(name)) return false;
  }
  return meets_affinity(node, pool.pod_template) &&
         (pool.resource.empty() || amount_of(node.capacity, pool.resource) > 0);
}

bool is_node_of(const PodPool& pool, const NodeFacts& node) {
  if (!is_selected(pool, node)) return false;
  if (pool.node_size.empty()) return takes_slices(pool) || slice_of_node(node, pool.resource).empty();
  return pool.node_size == size_of_node(node, pool.resource) && pool.pool.model == model_of_node(node, pool.resource) &&
         resources_of_node(node, pool.other_resources).empty();
}

bool is_tolerated(const Taint& taint, const PodPool& pool) {
  return std::ranges::any_of(array_at(pool.tolerations, {}), [&](const Json& each) {
    const auto key = string_at(each, {"key"}), effect = string_at(each, {"effect"});
    return (key.empty() || key == taint.key) && (effect.empty() || effect == taint.effect) &&
           (string_at(each, {"operator"}) == "Exists" || string_at(each, {"value"}) == taint.value);
  });
}

std::string why_closed(const NodeFacts& node, const PodPool& pool) {
  if (node.is_cordoned) return "node(s) were unschedulable";
  for (const auto& taint : node.taints) {
    if (!is_tolerated(taint, pool)) return "node(s) had untolerated taint {" + taint.key + ": " + taint.value + "}";
  }
  return node.is_ready ? "" : "node(s) were not ready";
}

}  // namespace hansa::kubernetes

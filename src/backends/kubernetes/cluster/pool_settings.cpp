#include "src/backends/kubernetes/cluster/pool_settings.hpp"

#include <algorithm>
#include <set>

#include "src/backends/kubernetes/cluster/node_match.hpp"
#include "src/backends/kubernetes/cluster/pool_discovery.hpp"
#include "src/backends/kubernetes/cluster/yaml_json.hpp"
#include "src/backends/shared/mount_settings.hpp"

namespace hansa::kubernetes {
namespace {

// KEY[=VALUE][:EFFECT], as `kubectl taint` writes it.
Json toleration_of(const std::string& text) {
  const auto colon = text.find(':');
  const auto taint = text.substr(0, colon);
  const auto equals = taint.find('=');
  Json toleration{{"key", taint.substr(0, equals)}, {"operator", equals == std::string::npos ? "Exists" : "Equal"}};
  if (equals != std::string::npos) toleration["value"] = taint.substr(equals + 1);
  if (colon != std::string::npos) toleration["effect"] = text.substr(colon + 1);
  return toleration;
}

// Turns the map's values into strings. People write `queue: 7` or `gpu: true` where Kubernetes takes only strings.
Status make_strings(Json& owner, const std::string& key, const Json& as_text) {
  if (json_at(owner, {key.c_str()}).is_null()) return owner.erase(key), success();
  if (!owner[key].is_object()) return usage_error(key + " must be a map");
  for (const auto& [name, value] : object_at(as_text, {key.c_str()})) {
    if (value.is_structured()) return usage_error(key + "." + name + " must be a string");
    owner[key][name] = string_at(value, {});
  }
  return success();
}

const Json& template_in(const Json& top) {
  return string_at(top, {"kind"}) == "PodTemplate" ? json_at(top, {"template"}) : top;
}

// The API server gets only the labels and annotations of a template's metadata, so it can't report a misspelt key.
Status check_template_metadata(const Json& pod) {
  static const std::set<std::string> known{"labels",          "annotations", "name",
                                           "generateName",    "namespace",   "uid",
                                           "resourceVersion", "generation",  "creationTimestamp",
                                           "ownerReferences", "finalizers",  "managedFields"};
  for (const auto& [key, value] : object_at(pod, {"metadata"})) {
    if (!known.contains(key)) return usage_error("metadata." + key + " is unknown; use labels or annotations");
  }
  return success();
}

Status check_template_form(const Json& top) {
  const auto kind = string_at(top, {"kind"});
  if (!kind.empty() && kind != "Pod" && kind != "PodTemplate")
    return usage_error("it is a " + kind + "; give a Pod, a PodTemplate, or only metadata and spec");
  const auto& pod = template_in(top);
  if (!pod.contains("metadata") && !pod.contains("spec")) return usage_error("it has neither metadata nor spec");
  for (const auto& [key, value] : object_at(pod, {})) {
    if (key == "apiVersion" || key == "kind" || key == "status") continue;
    if (key != "metadata" && key != "spec") return usage_error("'" + key + "' must stand below metadata or spec");
    if (!value.is_object() && !value.is_null()) return usage_error(key + " must be a map");
  }
  for (const std::string key : {"containers", "initContainers", "volumes", "tolerations", "imagePullSecrets"}) {
    const auto& list = json_at(pod, {"spec", key.c_str()});
    if (!list.is_null() && (!list.is_array() || !std::ranges::all_of(array_at(list, {}), &Json::is_object)))
      return usage_error("spec." + key + " must be a list of maps");
  }
  return check_template_metadata(pod);
}

Status apply_template(const std::string& path, PodPool& pool) {
  const auto text = read_operator_file(path);
  if (!text) return usage_error("kubernetes.templates: " + text.error().text);
  auto read = parse_pod_template(*text);
  if (!read) return usage_error("pod template " + path + ": " + read.error().text);
  auto& spec = (*read)["spec"];
  pool.selector.update(Json(object_at(spec, {"nodeSelector"})));
  for (const auto& each : array_at(spec, {"tolerations"})) pool.tolerations.push_back(each);
  spec.erase("nodeSelector");
  spec.erase("tolerations");
  pool.pod_template = std::move(*read);
  return success();
}

}  // namespace

std::optional<std::string> last_for_pool(const std::vector<std::string>& list, const std::string& pool) {
  for (const auto& prefix : {pool + "=", std::string("*=")}) {
    const auto found = std::find_if(list.rbegin(), list.rend(), [&](auto& each) { return each.starts_with(prefix); });
    if (found != list.rend()) return found->substr(prefix.size());
  }
  return {};
}

Result<Json> parse_pod_template(std::string_view text) {
  const auto typed = parse_yaml(text, Scalars::typed), plain = parse_yaml(text, Scalars::text);
  if (!typed || !plain) return (typed ? plain : typed).error();
  if (const auto form = check_template_form(*typed); !form) return form.error();
  const auto &pod = template_in(*typed), &as_text = template_in(*plain);
  Json read{{"metadata", Json::object()}, {"spec", object_at(pod, {"spec"})}};
  for (const char* key : {"labels", "annotations"}) {
    read["metadata"][key] = json_at(pod, {"metadata", key});
    if (const auto made = make_strings(read["metadata"], key, json_at(as_text, {"metadata"})); !made)
      return made.error();
  }
  if (const auto made = make_strings(read["spec"], "nodeSelector", json_at(as_text, {"spec"})); !made)
    return made.error();
  return read;
}

// A pool inherits settings from the pools in its `derived_from`, but always keeps its own node selector.
// Tolerations come only from pools that had the same nodes before. Any other pool's could open more tainted nodes.
Status apply_pool_settings(const KubernetesSettings& settings, PodPool& pool) {
  const auto of_its_kind = pool.selector;
  const auto name_in = [&](const std::vector<std::string>& list) { return name_in_list(list, pool.pool); };
  if (const auto path = last_for_pool(settings.templates, name_in(settings.templates))) {
    if (auto applied = apply_template(*path, pool); !applied) return applied;
  }
  if (name_in(settings.templates) != pool.pool.name) pool.selector.update(of_its_kind);
  for (const auto& label : values_for_pool(settings.selectors, name_in(settings.selectors)))
    pool.selector[label.substr(0, label.find('='))] = label.substr(label.find('=') + 1);
  if (name_in(settings.selectors) != pool.pool.name) pool.selector.update(of_its_kind);
  pool.selector.emplace(architecture_label, cluster_architecture(pool.pool));
  pool.selector.emplace("kubernetes.io/os", "linux");
  if (!pool.resource.empty()) pool.tolerations.push_back(toleration_of(pool.resource + ":NoSchedule"));
  const auto tolerant = name_in_list(settings.tolerations, {.name = pool.pool.name, .derived_from = pool.former_pools});
  for (const auto& each : values_for_pool(settings.tolerations, tolerant))
    pool.tolerations.push_back(toleration_of(each));
  pool.default_image = last_for_pool(settings.default_images, name_in(settings.default_images)).value_or("");
  return success();
}

std::map<std::string, std::string> missing_pools(const KubernetesSettings& settings,
                                                 const std::vector<PodPool>& pools) {
  std::map<std::string, std::string> missing;
  for (const auto& [key, list] : {std::pair("resources", &settings.resources),
                                  {"selectors", &settings.selectors},
                                  {"tolerations", &settings.tolerations},
                                  {"templates", &settings.templates},
                                  {"default_images", &settings.default_images}}) {
    for (const auto& each : *list) {
      const auto name = each.substr(0, each.find('='));
      if (name == "*" || std::ranges::any_of(pools, [&](auto& pool) { return pool.pool.name == name; })) continue;
      missing.emplace(name, key);
    }
  }
  return missing;
}

Status check_pool_names(const KubernetesSettings& settings, const std::vector<PodPool>& pools) {
  const auto missing = missing_pools(settings, pools);
  if (missing.empty()) return success();
  std::string known;
  for (const auto& each : pools) known += (known.empty() ? "" : ", ") + each.pool.name;
  const auto& [name, key] = *missing.begin();
  return usage_error("kubernetes." + key + ": there is no pool '" + name + "'; the site has " + known);
}

}  // namespace hansa::kubernetes

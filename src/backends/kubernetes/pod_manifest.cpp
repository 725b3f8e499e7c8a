#include "src/backends/kubernetes/pod_manifest.hpp"

#include "src/backends/kubernetes/cluster/pod_marks.hpp"
#include "src/backends/kubernetes/link/channel.hpp"
#include "src/backends/kubernetes/link/pod_layout.hpp"
#include "src/backends/kubernetes/pod_view.hpp"

namespace hansa::kubernetes {
namespace {

// Objects are merged and lists are joined. Of other values, `top` wins.
Json laid_over(Json base, const Json& top) {
  if (base.is_array() && top.is_array()) {
    base.insert(base.end(), top.begin(), top.end());
  } else if (base.is_object() && top.is_object()) {
    for (const auto& [key, value] : top.items()) base[key] = laid_over(base[key], value);
  } else if (!top.is_null() || !base.is_structured()) {
    base = top;
  }
  return base;
}

std::string as_dns_label(std::string text) {
  for (auto& c : text) c = std::isalnum(static_cast<unsigned char>(c)) != 0 ? static_cast<char>(std::tolower(c)) : '-';
  return text.substr(0, 32);
}

// The kubelet expands $(NAME) in commands and variables.
std::string unexpanded(std::string text) {
  for (auto at = text.find('$'); at != text.npos; at = text.find('$', at + 2)) text.insert(at, "$");
  return text;
}

Json pod_variable(const char* name, const std::string& value) {
  return {{"name", name}, {"value", unexpanded(value)}};
}

Json pod_field(const char* name, const char* field) {
  return {{"name", name}, {"valueFrom", {{"fieldRef", {{"fieldPath", field}}}}}};
}

// Images of NVIDIA ask its runtime for all devices of the node.
Json no_accelerators() {
  return pod_variable("NVIDIA_VISIBLE_DEVICES", "void");
}

Json volume_mount(const char* volume, const std::string& path) {
  return {{"name", volume}, {"mountPath", path}};
}

Json amounts(std::uint64_t millicores, std::uint64_t mib) {
  Json listed{{"cpu", std::to_string(millicores) + "m"}};
  if (mib > 0) listed["memory"] = std::to_string(mib) + "Mi";
  return listed;
}

Json agent_resources() {
  return {{"requests", amounts(agent_request_millicores, agent_request_mib)},
          {"limits", amounts(agent_limit_millicores, agent_limit_mib)}};
}

Json job_resources(const NodeResources& asked, const PodPool& pool) {
  const std::uint64_t cores = std::max(1u, asked.cores);
  const auto requested_mib = std::max(asked.memory_mib, least_request_mib);
  // A job that names no memory may use its share of the node's.
  const auto& node = pool.pool.per_node;
  const auto share_mib = std::max(node.memory_mib * cores / std::max(1u, node.cores),
                                  node.memory_mib * asked.accelerators / std::max(1u, node.accelerators));
  const auto limit_mib = asked.memory_mib > 0 ? asked.memory_mib : share_mib;
  Json resources{{"requests", amounts(cores * 1'000 - agent_request_millicores, requested_mib - agent_request_mib)},
                 {"limits", amounts(cores * 1'000, limit_mib > 0 ? std::max(limit_mib, requested_mib) : 0)}};
  if (asked.accelerators > 0) resources["limits"][pool.resource] = std::to_string(asked.accelerators);
  return resources;
}

Json restricted_container(const char* name, const std::string& image) {
  return {{"name", name},
          {"image", image},
          {"workingDir", "/"},
          {"terminationMessagePolicy", "FallbackToLogsOnError"},
          {"securityContext", {{"allowPrivilegeEscalation", false}, {"capabilities", {{"drop", {"ALL"}}}}}}};
}

Json loader_container(const char* name, const PodPlan& plan, const PodIdentity& pod) {
  auto container = restricted_container(name, plan.image);
  container["imagePullPolicy"] = plan.asks_registry ? "Always" : "IfNotPresent";
  container["command"] = {in_pod::loader, std::string("--") + name};
  container["env"] = Json::array({pod_variable("HANSA_POD_INDEX", std::to_string(pod.index))});
  container["volumeMounts"] = {volume_mount("hansa", in_pod::root),
                               volume_mount("hansa-loader", in_pod::loader_folder)};
  return container;
}

Json agent_container(const PodPlan& plan, const PodIdentity& pod, const PodPrograms& programs) {
  Json own{{"env",
            {pod_variable("HANSA_POD_NAME", pod.name), pod_variable("HANSA_POD_SECRET", pod.secret),
             pod_variable("HANSA_POD_VOLUMES", std::to_string(plan.volumes.size())),
             pod_variable("HANSA_POD_CHECKPOINT", plan.checkpoint), pod_field("HANSA_POD_NODE", "spec.nodeName"),
             pod_field("HANSA_POD_ADDRESS", "status.podIP"), no_accelerators()}},
           {"volumeMounts", Json::array({volume_mount("hansa-daemon", in_pod::daemon_folder)})}};
  for (const auto& program : programs.fetched) own["command"].push_back(program.name + "=" + program.hash);
  return laid_over(loader_container("agent", plan, pod), own);
}

Json job_container(const PodPlan& plan, const PodPool& pool, const PodIdentity& pod) {
  auto container = loader_container("job", plan, pod);
  container["resources"] = job_resources(plan.per_node, pool);
  if (plan.per_node.accelerators == 0) container["env"].push_back(no_accelerators());
  container["volumeMounts"].push_back(volume_mount("hansa-shm", "/dev/shm"));
  return container;
}

std::string loader_name(const SiteName& site, const PodPrograms& programs) {
  return "hansa-" + as_dns_label(site.value) + "-" + derive_secret(programs.loader_hash, site.value).substr(0, 12);
}

Json pod_volumes(const PodPlan& plan, const PodIdentity& pod, const PodPrograms& programs) {
  Json own = Json::object();
  if (plan.disk_bytes_max > 0) own["sizeLimit"] = std::to_string(plan.disk_bytes_max);
  const Json address{{"path", "address"},
                     {"fieldRef", {{"fieldPath", std::string("metadata.annotations['") + daemon_annotation + "']"}}}};
  return {{{"name", "hansa"}, {"emptyDir", own}},
          {{"name", "hansa-shm"}, {"emptyDir", {{"medium", "Memory"}}}},
          {{"name", "hansa-loader"}, {"configMap", {{"name", loader_name(pod.site, programs)}, {"defaultMode", 0555}}}},
          {{"name", "hansa-daemon"}, {"downwardAPI", {{"items", Json::array({address})}}}}};
}

// The operator's template may name another user.
Json restricted_pod(const SiteName& site, const std::string& name, const Json& pod_template) {
  constexpr int nobody = 65'534;
  const Json usual{{"runAsUser", nobody}, {"runAsGroup", nobody}, {"seccompProfile", {{"type", "RuntimeDefault"}}}};
  return laid_over(laid_over({{"spec", {{"securityContext", usual}}}}, pod_template),
                   {{"apiVersion", "v1"},
                    {"kind", "Pod"},
                    {"metadata", {{"name", name}, {"labels", {{site_label, site.value}}}}},
                    {"spec",
                     {{"restartPolicy", "Never"},
                      {"automountServiceAccountToken", false},
                      {"enableServiceLinks", false},
                      {"securityContext", {{"runAsNonRoot", true}}}}}});
}

// Takes it out of the template's. One without an image can only mean the job's.
Json take_container(Json& containers, const std::string& name) {
  for (auto each = containers.begin(); each != containers.end(); ++each) {
    if (!each->is_object()) continue;
    const bool is_meant = each->value("name", Json()) == name || (name == "job" && !each->contains("image"));
    if (!is_meant) continue;
    auto taken = *each;
    containers.erase(each);
    for (const char* key : {"command", "args"}) taken.erase(key);
    return taken;
  }
  return Json::object();
}

}  // namespace

Json pod_manifest(const PodPlan& plan, const PodPool& pool, const PodIdentity& pod, const PodPrograms& programs) {
  auto manifest = restricted_pod(pod.site, pod.name, pool.pod_template);
  auto others = laid_over(Json::array(), std::exchange(manifest["spec"]["containers"], nullptr));
  const auto agent = laid_over({{"resources", agent_resources()}}, take_container(others, "agent"));
  const Json containers{laid_over(agent, agent_container(plan, pod, programs)),
                        laid_over(take_container(others, "job"), job_container(plan, pool, pod))};
  const auto grace_s = std::chrono::ceil<std::chrono::seconds>(plan.grace + results_grace).count();
  const Json annotations{{run_annotation, plan.run},
                         {"hansa/job", plan.job},
                         {place_annotation, pool.pool.name + ":" + std::to_string(pod.planned_node)},
                         {daemon_annotation, pod.daemon_address}};
  manifest = laid_over(manifest, {{"metadata", {{"annotations", annotations}}},
                                  {"spec",
                                   {{"hostname", in_pod::host_prefix + std::to_string(pod.index)},
                                    {"terminationGracePeriodSeconds", grace_s},
                                    {"nodeSelector", pool.selector},
                                    {"tolerations", pool.tolerations},
                                    {"containers", laid_over(containers, others)},
                                    {"volumes", pod_volumes(plan, pod, programs)}}}});
  return with_view(std::move(manifest), plan, pool);
}

// Its container need not run. No queue and no scheduler of the template must hold it up.
Json witness_manifest(const SiteName& site, const std::string& name, const std::string& node, const std::string& image,
                      const PodPool& pool) {
  const auto user = pool.pod_template.value("/spec/securityContext"_json_pointer, Json::object());
  auto container = restricted_container("witness", image);
  container["command"] = Json::array({"/nonexistent"});
  container["resources"] = {{"requests", amounts(agent_request_millicores, agent_request_mib)},
                            {"limits", amounts(agent_request_millicores, agent_request_mib)}};
  return restricted_pod(site, name,
                        {{"spec",
                          {{"nodeName", node},
                           {"securityContext", user},
                           {"tolerations", Json::array({{{"operator", "Exists"}}})},
                           {"containers", Json::array({container})}}}});
}

Json loader_manifest(const SiteName& site, const PodPrograms& programs) {
  return {{"apiVersion", "v1"},
          {"kind", "ConfigMap"},
          {"metadata", {{"name", loader_name(site, programs)}, {"labels", {{site_label, site.value}}}}},
          {"immutable", true},
          {"binaryData", {{"hansa-loader", programs.loader}}}};
}

std::string new_pod_prefix(const std::string& job) {
  return "hansa-" + as_dns_label(job) + "-" + derive_secret(random_name(), job).substr(0, 8);
}

}  // namespace hansa::kubernetes

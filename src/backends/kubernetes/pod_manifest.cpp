#include "src/backends/kubernetes/pod_manifest.hpp"

#include "src/backends/kubernetes/cluster/pod_marks.hpp"
#include "src/backends/kubernetes/cluster/pod_size.hpp"
#include "src/backends/kubernetes/pod_steering.hpp"
#include "src/backends/kubernetes/pod_tenancy.hpp"
#include "src/backends/kubernetes/pod_view.hpp"
#include "src/node/channel/channel.hpp"
#include "src/node/pod_link/pod_layout.hpp"

namespace hansa::kubernetes {
namespace {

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

// Doubles each $, because the kubelet expands $(NAME) in commands and variables.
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

Json volume_mount(const char* volume, const std::string& path) {
  return {{"name", volume}, {"mountPath", path}};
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
             pod_field("HANSA_POD_ADDRESS", "status.podIP")}},
           {"volumeMounts", Json::array({volume_mount("hansa-daemon", in_pod::daemon_folder)})}};
  own["env"] = laid_over(own["env"], hidden_devices());
  for (const auto& program : programs.fetched) own["command"].push_back(program.name + "=" + program.hash);
  return laid_over(loader_container("agent", plan, pod), own);
}

Json job_container(const PodPlan& plan, const PodPool& pool, const PodIdentity& pod) {
  auto container = loader_container("job", plan, pod);
  container["resources"] = job_resources(plan.per_node, plan.copied_bytes, pool);
  container["env"] = laid_over(container["env"], hidden_devices(plan.per_node.accelerators > 0 ? &pool : nullptr));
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

Json take_container(Json& containers, const std::string& name) {
  for (auto each = containers.begin(); each != containers.end(); ++each) {
    if (!each->is_object() || role_of_container(*each) != name) continue;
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
  add_tenant_labels(manifest, {plan.job, plan.payer, group_of_pod(pod.name), plan.pods});
  manifest["metadata"]["labels"][place_label] = place_in(pool.pool.name, pod.planned_node);
  if (!plan.priority_class.empty()) {
    manifest["spec"]["priorityClassName"] = plan.priority_class;
    for (const char* of_class : {"priority", "preemptionPolicy"}) manifest["spec"].erase(of_class);
  }
  auto others = laid_over(Json::array(), std::exchange(manifest["spec"]["containers"], nullptr));
  const auto agent = laid_over(take_container(others, "agent"), {{"resources", agent_resources(pool)}});
  const Json containers{laid_over(agent, agent_container(plan, pod, programs)),
                        laid_over(take_container(others, "job"), job_container(plan, pool, pod))};
  const auto grace_s =
      std::chrono::ceil<std::chrono::seconds>(plan.grace + plan.copy_time.value_or(results_grace)).count();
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

// The container need not run. The template's queue and scheduler are left out, so that nothing delays the witness.
Json witness_manifest(const SiteName& site, const std::string& name, const std::string& node, const std::string& image,
                      const PodPool& pool) {
  const auto user = pool.pod_template.value("/spec/securityContext"_json_pointer, Json::object());
  auto container = restricted_container("witness", image);
  container["command"] = Json::array({"/nonexistent"});
  container["resources"] = witness_resources(pool);
  container["env"] = hidden_devices();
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

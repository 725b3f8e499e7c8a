#include "src/backends/kubernetes/template_wishes.hpp"

#include "hansa/types/site_abilities.hpp"
#include "messages/pod_jobs.hpp"
#include "src/backends/kubernetes/cluster/pool_settings.hpp"

namespace hansa::kubernetes {
namespace {

const Json& security_of_job(const Json& pod_template) {
  static const Json none;
  for (const auto& container : array_at(pod_template, {"spec", "containers"})) {
    const auto name = string_at(container, {"name"});
    if (name == "job" || (name != "agent" && !container.contains("image")))
      return json_at(container, {"securityContext"});
  }
  return none;
}

// Null if the template can't be read. PoolFinder reports that error.
Json template_of_pool(const KubernetesSettings& settings, const std::string& name) {
  PodPool pool{.pool = {.name = name}};
  return apply_pool_settings(settings, pool) ? pool.pod_template : Json();
}

}  // namespace

std::uint32_t user_of_pods(const Json& pod_template) {
  const auto setting = [&](const char* key) {
    const auto& of_job = json_at(security_of_job(pod_template), {key});
    return of_job.is_null() ? json_at(pod_template, {"spec", "securityContext", key}) : of_job;
  };
  if (const auto user = setting("runAsUser"); user.is_number_integer()) return user.get<std::uint32_t>();
  return setting("runAsNonRoot") == false ? 0 : 65'534;
}

std::uint32_t usual_user_of_pods(const KubernetesSettings& settings) {
  return user_of_pods(template_of_pool(settings, "*"));
}

// Writable images are offered only if jobs run as root, because other users can't write to a container's "/".
std::vector<std::string> labels_of_views(const std::vector<PodPool>& pools) {
  std::vector<std::string> labels{setup_label, entrypoint_label, environment_files_label};
  const auto has_root = [](const PodPool& pool) { return user_of_pods(pool.pod_template) == 0; };
  const auto is_read_only = [](const PodPool& pool) {
    return json_at(security_of_job(pool.pod_template), {"readOnlyRootFilesystem"}) == true;
  };
  if (pools.empty() || !std::ranges::all_of(pools, has_root)) return labels;
  labels.emplace_back(root_inside_label);
  if (std::ranges::none_of(pools, is_read_only))
    labels.insert(labels.end(), {writable_images_label, system_packages_label});
  return labels;
}

// Added capabilities need root: Kubernetes sets no ambient capabilities, so any other user loses them at exec.
std::vector<Reason> wishes_without_effect(const KubernetesSettings& settings) {
  std::vector<Reason> wishes;
  for (const auto& entry : settings.templates) {
    const auto pool = entry.substr(0, entry.find('='));
    const auto pod = template_of_pool(settings, pool);
    for (const char* key : keys_that_share_processes) {
      if (json_at(pod, {"spec", key}) == true)
        wishes.push_back({ReasonCode::pod_processes_not_shared, {{"pool", pool}, {"key", key}}});
    }
    if (user_of_pods(pod) == 0) continue;
    for (const auto& added : array_at(security_of_job(pod), {"capabilities", "add"}))
      wishes.push_back({ReasonCode::pod_capability_needs_root, {{"pool", pool}, {"capability", string_at(added, {})}}});
  }
  return wishes;
}

}  // namespace hansa::kubernetes

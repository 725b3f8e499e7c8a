// The trial job at Kubernetes: a dry run of each pool's smallest pod, until the cluster would take one.
#include "src/backends/kubernetes/pod_supervisor.hpp"

namespace hansa::kubernetes {

ApiReply try_pod(const Cluster& cluster, const PodPool& pool, const SiteName& site, const std::string& priority_class) {
  const PodPlan plan{.job = "trial",
                     .payer = site.value,
                     .image = pool.default_image.empty() ? "image.invalid/trial" : pool.default_image,
                     .per_node = {.accelerators = pool.pool.has_accelerators() ? 1u : 0u,
                                  .cores = 1,
                                  .memory_mib = pool.pool.sizing.least.memory_mib},
                     .priority_class = priority_class};
  const auto pod =
      pod_manifest(plan, pool, {.site = site, .name = "hansa-trial-" + random_name()}, cluster.programs_of(pool));
  auto reply =
      cluster.client->call("POST", cluster.client->path_of("pods") + "?dryRun=All&fieldValidation=Strict", pod);
  if (reply.ok() || is_over_quota(reply)) return {.status = 200, .body = reply.body};
  if (reply.status != 0)
    reply.problem.insert(0, "the cluster would refuse the pods of the pool " + pool.pool.name + ": ");
  return reply;
}

// Learns by a dry run which sidecars the cluster injects, so that even the pool's first job is sized correctly.
void PodSupervisor::ask_admission(const PodPool& pool) {
  const auto name = pool.pool.name;
  const auto asked = std::pair(pool.pod_template, pool.range);
  if (std::exchange(admission_asked_[name], asked) == asked) return;
  const auto request = [this, pool] { return try_pod(cluster_, pool, settings_.site); };
  calls_.ask("admit " + name, request, [this, name](const ApiReply& reply) {
    if (cluster_.finder.learn_admitted(name, reply.body)) load_has_changed_ = true;
    if (!reply.ok()) trials_.doubt();
  });
}

void PodSupervisor::try_job() {
  const auto try_pools = [this, pools = cluster_.pools] {
    if (own_.network_policies_enforced) {
      const auto policy = network_policy_manifest(settings_.site, "hansa-trial", {}, {});
      auto tried = create_object(*cluster_.client, path_of_policies(*cluster_.client) + "?dryRun=All", policy);
      if (!tried.ok()) return tried;
    }
    ApiReply reply{.problem = "the cluster has no pool"};
    for (const auto& pool : pools) {
      reply = try_pod(cluster_, pool, settings_.site);
      if (reply.ok() || is_transient_refusal(reply)) break;
    }
    return reply;
  };
  calls_.ask("trial", try_pools, [this](const ApiReply& reply) {
    if (reply.ok()) return trials_.ended({});
    // The trial pod may name a fake image, which a cluster with a registry allowlist refuses. Real jobs may still work.
    const bool is_open = is_transient_refusal(reply) || reply.problem.contains("image.invalid");
    trials_.ended(is_open ? incomplete_trial(said(reply.problem)) : failed_trial(said(reply.problem)));
  });
}

}  // namespace hansa::kubernetes

// The trial job at Kubernetes: a dry run of each pool's smallest pod, until the cluster would take one.
#include "src/backends/kubernetes/pod_supervisor.hpp"

namespace hansa::kubernetes {

ApiReply try_pod(const Cluster& cluster, const PodPool& pool, const SiteName& site) {
  const PodPlan plan{.image = pool.default_image.empty() ? "image.invalid/trial" : pool.default_image,
                     .per_node = {.accelerators = pool.pool.has_accelerators() ? 1u : 0u, .cores = 1}};
  const auto pod =
      pod_manifest(plan, pool, {.site = site, .name = "hansa-trial-" + random_name()}, cluster.programs_of(pool));
  auto reply =
      cluster.client->call("POST", cluster.client->path_of("pods") + "?dryRun=All&fieldValidation=Strict", pod);
  if (reply.ok() || is_over_quota(reply)) return {.status = 200};
  if (reply.status != 0)
    reply.problem.insert(0, "the cluster would refuse the pods of the pool " + pool.pool.name + ": ");
  return reply;
}

void PodSupervisor::try_job() {
  const auto try_pools = [this] {
    ApiReply reply{.problem = "the cluster has no pool"};
    for (const auto& pool : cluster_.pools) {
      reply = try_pod(cluster_, pool, settings_.site);
      if (reply.ok() || is_passing_refusal(reply)) break;
    }
    return reply;
  };
  calls_.ask("trial", try_pools, [this](const ApiReply& reply) {
    if (reply.ok()) return trials_.ended({});
    // A cluster that admits only some registries refuses the made-up image, and may take those of jobs.
    const bool is_open = is_passing_refusal(reply) || reply.problem.find("image.invalid") != std::string::npos;
    trials_.ended(is_open ? incomplete_trial(said(reply.problem)) : failed_trial(said(reply.problem)));
  });
}

}  // namespace hansa::kubernetes

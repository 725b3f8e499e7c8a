#include "src/backends/kubernetes/cluster/pod_size.hpp"

#include <algorithm>
#include <cmath>

#include "src/backends/kubernetes/cluster/node_match.hpp"
#include "src/backends/kubernetes/cluster/node_models.hpp"
#include "src/backends/kubernetes/cluster/pod_marks.hpp"
#include "src/backends/kubernetes/cluster/quota_room.hpp"

namespace hansa::kubernetes {
namespace {

constexpr double unbounded = 1e24;

double bound_of(const Amounts& bounds, const std::string& name) {
  return bounds.contains(name) ? bounds.at(name) : unbounded;
}

std::uint64_t whole_up(double amount, double unit) {
  return static_cast<std::uint64_t>(std::clamp(std::ceil(amount / unit), 0.0, 1e15));
}

std::uint64_t whole_mib(double amount) {
  return static_cast<std::uint64_t>(std::clamp(amount / one_mib, 1.0, 1e12));
}

// Formats Kubernetes quantities. Sizes that are not whole MiB are given in bytes, as rounding could break a LimitRange.
Json quantities(const Amounts& amounts) {
  Json listed = Json::object();
  for (const auto& [name, amount] : amounts) {
    const bool in_mib = std::fmod(amount, one_mib) == 0;
    listed[name] = name == "cpu" ? std::to_string(whole_up(amount, 1)) + "m"
                                 : std::to_string(whole_up(amount, in_mib ? one_mib : one_unit)) + (in_mib ? "Mi" : "");
  }
  return listed;
}

Json resources_json(const Demand& demand) {
  return {{"requests", quantities(demand.requests)}, {"limits", quantities(demand.limits)}};
}

Demand wish_of_template(const PodPool& pool, const std::string& name) {
  for (const auto& container : array_at(pool.pod_template, {"spec", "containers"})) {
    if (role_of_container(container) == name) return demand_of_container(container);
  }
  return {};
}

Demand agent_demand(const PodPool& pool) {
  auto agent = wish_of_template(pool, "agent");
  agent.requests.insert({{"cpu", agent_request_millicores}, {"memory", agent_request_mib * one_mib}});
  agent.limits.insert({{"cpu", agent_limit_millicores}, {"memory", agent_limit_mib * one_mib}});
  for (const char* name : {"cpu", "memory"}) {
    auto &request = agent.requests[name], &limit = agent.limits[name];
    limit = std::min(limit, bound_of(pool.range.most, name));
    const auto by_ratio = std::ceil(limit * one_unit / std::max(one_unit, bound_of(pool.range.ratio, name)));
    request = std::max({request, amount_of(pool.range.least, name), by_ratio});
    limit = std::max(limit, request);
  }
  return agent;
}

// The least that the job's container may request. A template can state it for a site that may not read LimitRanges.
double least_of_job(const PodPool& pool, const std::string& name) {
  const auto wished = name == "cpu" ? 0 : amount_of(wish_of_template(pool, "job").requests, name);
  return std::max({wished, amount_of(pool.range.least, name),
                   amount_of(pool.range.least_of_pod, name) - amount_of(beside_job(pool).requests, name)});
}

// What agent and sidecars add to a job's size. The planner counts whole cores, so a small sidecar would cost a full
// one. To avoid that, up to half a core is taken out of the job's own request instead.
NodeResources overhead_of(const PodPool& pool) {
  const auto beside = beside_job(pool).requests;
  const auto spared = std::clamp(one_unit - least_of_job(pool, "cpu"), 0.0, one_unit / 2);
  return {.cores = static_cast<std::uint32_t>(whole_up(amount_of(beside, "cpu") - spared, one_unit)),
          .memory_mib = whole_up(amount_of(beside, "memory") - agent_request_mib * one_mib, one_mib)};
}

// Returns the memory left beside other people's pods, which may never end; a job's default memory must fit into it.
// Their use is rounded up to sixteenths of `all`, so that the pool seldom changes, and counts as half of `all` at most.
double left_beside(double all, double of_others) {
  const auto step = std::max(1.0, all / 16);
  return all - std::min(all / 2, std::ceil(std::max(0.0, of_others) / step) * step);
}

// The memory that the pool's jobs can use on one node. If nodes can't be listed, a sixteenth is left to the system.
double memory_of_node(const ClusterFacts& facts, const PodPool& pool) {
  const auto all = static_cast<double>(pool.pool.per_node.memory_mib) * one_mib;
  if (!facts.nodes) return left_beside(all, all / 16);
  std::map<std::string, double> of_others;
  for (const auto& [name, pod] : facts.pods) {
    if (!pod.is_of_site && amount_of(pod.requests, pool.resource) == 0)
      of_others[pod.node] += amount_of(pod.requests, "memory");
  }
  const auto resources = accelerator_resources(facts, {});
  std::vector<double> left;
  for (const auto& [name, node] : *facts.nodes) {
    if (!is_node_of(pool, node)) continue;
    const auto pools = pool.resource.empty() ? 1 : std::max<std::size_t>(1, resources_of_node(node, resources).size());
    const auto own = std::min(all, amount_of(node.allocatable, "memory"));
    left.push_back(left_beside(own, own - amount_of(node.allocatable, "memory") + of_others[name]) /
                   static_cast<double>(pools));
  }
  std::ranges::sort(left);
  return left.empty() ? left_beside(all, all / 16) : left[left.size() / 10];  // 10th percentile: a few may be full
}

// Lowers jobs' default memory per core and accelerator, so that the quota's memory does not run out before those do.
// `kind` is "requests." or "limits.".
void bound_by_quota(const ClusterFacts& facts, const QuotaRoom& quota, const std::string& kind, PodPool& pool) {
  if (!quota.left.contains(kind + "memory")) return;
  const bool of_limits = kind == "limits.";
  double of_others = 0;
  for (const auto& [name, pod] : facts.pods) {
    if (pod.in_namespace && !pod.is_of_site) of_others += amount_of(of_limits ? pod.limits : pod.requests, "memory");
  }
  auto& sizing = pool.pool.sizing;
  const auto all_mib = whole_mib(left_beside(quota.left.at(kind + "memory"), of_others));
  const auto extra_mib = of_limits ? limits_beyond_plan(pool).memory_mib : 0;
  sizing.quota_mib = sizing.quota_mib == 0 ? all_mib : std::min(sizing.quota_mib, all_mib);
  sizing.quota_overhead_mib = sizing.overhead.memory_mib + extra_mib;
  const auto lower = [&](std::uint64_t& rate, std::uint64_t units, std::uint64_t on_node) {
    if (units == 0 || units > on_node * pool.pool.nodes) return;
    const auto each = std::max<std::uint64_t>(1, all_mib / units);
    rate = std::min(rate, each - std::min(each / 2, extra_mib));
  };
  const auto allowed = quota.for_job(pool.resource);
  lower(sizing.mib_per_core, allowed.cores, pool.pool.per_node.cores);
  lower(sizing.mib_per_accelerator, allowed.accelerators, pool.pool.per_node.accelerators);
}

void size_memory(const ClusterFacts& facts, const QuotaRoom& quota, PodPool& pool) {
  const auto& node = pool.pool.per_node;
  auto& sizing = pool.pool.sizing;
  const auto memory = memory_of_node(facts, pool);
  sizing.least.memory_mib =
      std::max(least_request_mib, whole_up(least_of_job(pool, "memory"), one_mib) + agent_request_mib);
  sizing.mib_per_core = whole_mib(memory / std::max(1u, node.cores));
  sizing.mib_per_accelerator = whole_mib(memory / std::max(1u, node.accelerators));
  sizing.node_mib_max = whole_mib(
      std::min({memory - static_cast<double>(sizing.overhead.memory_mib) * one_mib, bound_of(pool.range.most, "memory"),
                bound_of(pool.range.most_of_pod, "memory") - amount_of(beside_job(pool).limits, "memory")}));
  for (const char* kind : {"requests.", "limits."}) bound_by_quota(facts, quota, kind, pool);
}

// A pod's disk request. The planner ignores disk space, so the default is small enough that cores run out first.
double scratch_of(const ClusterFacts& facts, const QuotaRoom& quota, const PodPool& pool) {
  if (const auto wish = wish_of_template(pool, "job"); wish.requests.contains(disk_resource))
    return least_of_job(pool, disk_resource);
  auto scratch = std::min(usual_scratch, bound_of(quota.left, disk_quota) / 16);
  if (facts.nodes) {
    for (const auto& [name, node] : *facts.nodes) {
      if (is_node_of(pool, node))
        scratch =
            std::min(scratch, bound_of(node.allocatable, disk_resource) / std::max(1u, pool.pool.per_node.cores) / 2);
    }
  }
  return std::max(static_cast<double>(whole_mib(scratch)) * one_mib, least_of_job(pool, disk_resource));
}

}  // namespace

Demand beside_job(const PodPool& pool) {
  auto demand = agent_demand(pool);
  demand += pool.admitted_sidecars ? *pool.admitted_sidecars : sidecars_of(pool.pod_template);
  return demand;
}

NodeResources limits_beyond_plan(const PodPool& pool) {
  const auto limits = beside_job(pool).limits;
  NodeResources beyond{.cores = static_cast<std::uint32_t>(whole_up(amount_of(limits, "cpu"), one_unit)),
                       .memory_mib = whole_up(amount_of(limits, "memory"), one_mib)};
  return beyond -= overhead_of(pool);
}

void size_pool(const ClusterFacts& facts, PodPool& pool) {
  pool.range = {};
  for (const auto& [name, range] : facts.ranges) pool.range.narrow(range);
  const auto quota = whole_quota(facts, pool);
  pool.scratch = scratch_of(facts, quota, pool);
  pool.pool.sizing = {.least = {.cores = static_cast<std::uint32_t>(whole_up(least_of_job(pool, "cpu"), one_unit))},
                      .overhead = overhead_of(pool)};
  if (pool.pool.per_node.memory_mib > 0) {
    size_memory(facts, quota, pool);
  } else {
    pool.pool.sizing.overhead.memory_mib = 0;  // the pool does not count memory
  }
}

Json agent_resources(const PodPool& pool) {
  return resources_json(agent_demand(pool));
}

Json witness_resources(const PodPool& pool) {
  const auto agent = agent_demand(pool);
  Amounts least;
  for (const char* name : {"cpu", "memory"})
    least[name] = std::max(agent.requests.at(name), amount_of(pool.range.least_of_pod, name));
  Demand witness{least, least};
  if (agent.limits.contains(disk_resource)) witness.limits[disk_resource] = agent.limits.at(disk_resource);
  return resources_json(witness);
}

Json job_resources(const NodeResources& given, std::uint64_t copied_bytes, const PodPool& pool) {
  const auto mib = given.memory_mib > 0 ? given.memory_mib : sized_memory(pool.pool.sizing, {1, given});
  const auto overhead = overhead_of(pool);
  const Amounts planned{{"cpu", overhead.cores * one_unit},
                        {"memory", static_cast<double>(overhead.memory_mib) * one_mib}};
  Demand job{.limits = {{"cpu", std::max(1u, given.cores) * one_unit},
                        {"memory", static_cast<double>(std::max(mib, least_request_mib)) * one_mib}}};
  for (auto& [name, limit] : job.limits) {
    const auto taken_out = std::max(0.0, amount_of(beside_job(pool).requests, name) - planned.at(name));
    const auto request = job.requests[name] = std::max(limit - taken_out, least_of_job(pool, name));
    limit = std::max(request, std::min(limit, std::floor(request * bound_of(pool.range.ratio, name) / one_unit)));
  }
  if (mib == 0) job.limits.erase("memory");
  if (given.accelerators > 0) job.limits[pool.resource] = given.accelerators * one_unit;
  auto others_limits = wish_of_template(pool, "job").limits;  // the disk request must not exceed these limits
  others_limits.insert(pool.range.usual_limit.begin(), pool.range.usual_limit.end());
  const auto copied = std::ceil(static_cast<double>(copied_bytes) * one_unit / one_mib) * one_mib;
  job.requests[disk_resource] = std::min(pool.scratch + copied, bound_of(others_limits, disk_resource));
  return resources_json(job);
}

}  // namespace hansa::kubernetes

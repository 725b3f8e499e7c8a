#include "src/backends/kubernetes/cluster/quota_room.hpp"

#include <algorithm>
#include <iomanip>
#include <sstream>

#include "src/backends/kubernetes/cluster/pod_marks.hpp"
#include "src/backends/kubernetes/cluster/pod_size.hpp"

namespace hansa::kubernetes {
namespace {

// The site's pods have requests, so they are never BestEffort. Their deadline and priority class are the template's.
bool is_in_scope(const Json& scope, const PodPool& pool) {
  const auto name = string_at(scope, {"scopeName"}), relation = string_at(scope, {"operator"});
  const bool has_deadline = !json_at(pool.pod_template, {"spec", "activeDeadlineSeconds"}).is_null();
  if (name != "PriorityClass")
    return name == "NotBestEffort" || name == (has_deadline ? "Terminating" : "NotTerminating");
  const auto own = string_at(pool.pod_template, {"spec", "priorityClassName"});
  if (relation == "Exists" || relation == "DoesNotExist") return own.empty() != (relation == "Exists");
  return (std::ranges::count(array_at(scope, {"values"}), Json(own)) > 0) == (relation == "In");
}

bool binds(const QuotaFacts& quota, const PodPool& pool) {
  return std::ranges::all_of(array_at(quota.scopes, {}), [&](const Json& each) { return is_in_scope(each, pool); });
}

std::string exceeded(const std::string& quota, const std::string& resource) {
  return "exceeded quota: " + quota + ", limited: " + resource;
}

std::string quantity_text(const std::string& resource, double thousandths) {
  const bool is_memory = resource.ends_with("memory") || resource == disk_quota;
  std::ostringstream text;
  text << std::setprecision(12) << thousandths / (is_memory ? one_mib : one_unit) << (is_memory ? "Mi" : "");
  return text.str();
}

// Sums the pods' use here, because a quota's status lags behind the pods.
Amounts use_of_namespace(const ClusterFacts& facts) {
  Amounts used;
  for (const auto& [name, pod] : facts.pods) {
    if (!pod.in_namespace) continue;
    for (const auto& [each, amount] : pod.requests) used[each == "pods" ? each : "requests." + each] += amount;
    for (const auto& [each, amount] : pod.limits) used["limits." + each] += amount;
  }
  return used;
}

Amounts smallest_pod(const PodPool& pool) {
  const auto& sizing = pool.pool.sizing;
  auto size = sizing.overhead;
  size +=
      {.cores = std::max(1u, sizing.least.cores), .memory_mib = std::max(least_request_mib, sizing.least.memory_mib)};
  Amounts least{{"pods", one_unit}, {disk_quota, pool.scratch}};
  for (const std::string kind : {"requests.", "limits."}) {
    if (kind == "limits.") size += limits_beyond_plan(pool);
    least[kind + "cpu"] = size.cores * one_unit;
    least[kind + "memory"] = static_cast<double>(size.memory_mib) * one_mib;
  }
  if (!pool.resource.empty()) least["requests." + pool.resource] = one_unit;
  return least;
}

constexpr NodeResources agent_limits{.cores = agent_limit_millicores / 1'000, .memory_mib = agent_limit_mib};

NodeResources resources_left(const QuotaRoom& room, const std::string& kind, const std::string& accelerator) {
  Amounts left{{accelerator, 1e24}, {"cpu", 1e24}, {"memory", 1e24}};
  for (auto& [name, amount] : left) {
    if (room.left.contains(kind + name)) amount = room.left.at(kind + name);
  }
  return whole_resources(left, accelerator);
}

std::uint32_t pods_left(const QuotaRoom& room, const PodPool& pool) {
  double pods = room.full.empty() ? 1e9 : 0;
  const auto disk = pool.scratch + amount_of(beside_job(pool).requests, disk_resource);
  for (const auto& [name, each] : Amounts{{"pods", one_unit}, {disk_quota, disk}}) {
    if (room.left.contains(name) && each > 0) pods = std::min(pods, room.left.at(name) / each);
  }
  return static_cast<std::uint32_t>(pods);
}

PoolLimit limit_of(const QuotaRoom& room, const std::string& kind, const PodPool& pool) {
  return {.most = {resources_left(room, kind, pool.resource), pods_left(room, pool)},
          .overhead = kind == "limits." ? limits_beyond_plan(pool) : NodeResources{}};
}

void add_limits(const QuotaRoom& room, const PodPool& pool, const PoolUse& own, Instant until,
                std::vector<PoolLimit>& limits) {
  if (room.left.empty()) return;
  for (const char* kind : {"requests.", "limits."}) {
    auto& limit = limits.emplace_back(limit_of(room, kind, pool));
    limit.most = limit.most + PoolUse{limit.cost_of(own), own.parts};
    limit.until = until;
  }
}

}  // namespace

NodeResources QuotaRoom::for_job(const std::string& accelerator) const {
  auto room = resources_left(*this, "requests.", accelerator), limits = resources_left(*this, "limits.", accelerator);
  limits -= agent_limits;
  if (left.contains("limits.cpu")) room.cores = std::min(room.cores, limits.cores);
  if (left.contains("limits.memory")) room.memory_mib = std::min(room.memory_mib, limits.memory_mib);
  return room;
}

QuotaRoom quota_room(const ClusterFacts& facts, const PodPool& pool) {
  QuotaRoom room;
  if (facts.quotas.empty()) return room;
  const auto seen = use_of_namespace(facts);
  for (const auto& [name, quota] : facts.quotas) {
    if (!binds(quota, pool)) continue;
    for (const auto& [resource, least] : smallest_pod(pool)) {
      if (!quota.hard.contains(resource)) continue;
      const auto used = std::max(amount_of(quota.used, resource), quota.scopes.empty() ? amount_of(seen, resource) : 0);
      const auto left = std::max(0.0, quota.hard.at(resource) - used);
      auto& lowest = room.left.try_emplace(resource, left).first->second;
      lowest = std::min(lowest, left);
      if (left < least) room.full = exceeded(name, resource);
    }
  }
  return room;
}

QuotaRoom whole_quota(const ClusterFacts& facts, const PodPool& pool) {
  ClusterFacts unused{.quotas = facts.quotas};
  for (auto& [name, quota] : unused.quotas) quota.used.clear();
  return quota_room(unused, pool);
}

std::vector<PoolLimit> quota_limits(const ClusterFacts& facts, const PodPool& pool, const PoolUse& own,
                                    Instant others_end) {
  std::vector<PoolLimit> limits;
  add_limits(whole_quota(facts, pool), pool, {}, end_of_time, limits);
  add_limits(quota_room(facts, pool), pool, own, others_end, limits);
  return limits;
}

std::vector<PoolCeiling> quota_ceilings(const ClusterFacts& facts, const PodPool& pool) {
  std::vector<PoolCeiling> ceilings;
  for (const auto& [name, quota] : facts.quotas) {
    if (!binds(quota, pool)) continue;
    for (const auto& [resource, hard] : quota.hard) {
      if (!smallest_pod(pool).contains(resource)) continue;
      const char* kind = resource.starts_with("limits.") ? "limits." : "requests.";
      ceilings.push_back({limit_of({.left = {{resource, hard}}}, kind, pool),
                          exceeded(name, resource) + "=" + quantity_text(resource, hard)});
    }
  }
  return ceilings;
}

}  // namespace hansa::kubernetes

#include "src/backends/kubernetes/cluster/quota_room.hpp"

#include <algorithm>

#include "src/backends/kubernetes/cluster/pod_marks.hpp"

namespace hansa::kubernetes {
namespace {

// The site's pods have requests. Only a template gives them a deadline or a priority class.
bool is_in_scope(const Json& scope, const PodPool& pool) {
  const auto name = string_at(scope, {"scopeName"}), relation = string_at(scope, {"operator"});
  const bool has_deadline = !json_at(pool.pod_template, {"spec", "activeDeadlineSeconds"}).is_null();
  if (name != "PriorityClass")
    return name == "NotBestEffort" || name == (has_deadline ? "Terminating" : "NotTerminating");
  const auto own = string_at(pool.pod_template, {"spec", "priorityClassName"});
  if (relation == "Exists" || relation == "DoesNotExist") return own.empty() != (relation == "Exists");
  return (std::ranges::count(array_at(scope, {"values"}), Json(own)) > 0) == (relation == "In");
}

// A quota's status follows the pods a little later.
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
  Amounts least{{"pods", one_unit},
                {"requests.cpu", one_unit},
                {"requests.memory", least_request_mib * one_mib},
                {"limits.cpu", one_unit + agent_limit_millicores},
                {"limits.memory", (least_request_mib + agent_limit_mib) * one_mib}};
  if (!pool.resource.empty()) least["requests." + pool.resource] = one_unit;
  return least;
}

// How many of the first nodes it takes to hold `room`; 0 if all of them hold no more than that.
template <class Number>
std::size_t nodes_to_hold(Number room, Number NodeResources::*resource, const std::vector<NodeResources*>& free) {
  std::uint64_t sum = 0;
  std::size_t count = 0;
  for (const auto* node : free) {
    if (sum < room) ++count;
    sum += node->*resource;
  }
  return sum > room ? std::max<std::size_t>(count, 1) : 0;
}

// Few large parts serve more jobs than many small ones. The pool's unit decides if the quota limits it, else what runs
// out first.
std::size_t nodes_to_open(const QuotaRoom& room, const PodPool& pool, const std::vector<NodeResources*>& free) {
  const auto left = room.for_jobs(pool.resource, 1);
  std::size_t count = free.size();
  for (const auto needed : {nodes_to_hold(left.accelerators, &NodeResources::accelerators, free),
                            nodes_to_hold(left.cores, &NodeResources::cores, free),
                            nodes_to_hold(left.memory_mib, &NodeResources::memory_mib, free)}) {
    if (needed == 0) continue;
    count = needed;
    break;
  }
  if (room.left.contains("pods"))
    count = std::min(count, static_cast<std::size_t>(std::min(1e9, room.left.at("pods") / one_unit)));
  while (count > 1 && room.for_jobs(pool.resource, count).cores < count) --count;
  return count;
}

template <class Number>
void deal_in_order(Number room, Number NodeResources::*resource, const std::vector<NodeResources*>& free) {
  for (auto* node : free) room -= node->*resource = std::min(node->*resource, room);
}

// In proportion to the nodes' units, as far as that leaves nothing unused.
template <class Number>
void deal_by_units(std::uint64_t room, Number NodeResources::*resource, std::uint32_t NodeResources::*unit,
                   const std::vector<NodeResources*>& free) {
  std::uint64_t units = 0, later = 0, nodes = free.size();
  for (const auto* node : free) units += node->*unit, later += node->*resource;
  for (auto* node : free) {
    later -= node->*resource;
    const auto share = units == 0 ? 0 : (room * node->*unit + units - 1) / units;
    const auto fair = std::min(share, room - std::min(room, --nodes));  // a core for each later node
    units -= node->*unit;
    room -= node->*resource = std::min<std::uint64_t>(node->*resource, std::max(fair, room - std::min(room, later)));
  }
}

}  // namespace

NodeResources QuotaRoom::for_jobs(const std::string& accelerator, std::size_t pods) const {
  const auto limit = [&](const std::string& name) { return left.contains(name) ? left.at(name) : 1e24; };
  const auto agents = static_cast<double>(pods);
  return whole_resources(
      {{accelerator, limit("requests." + accelerator)},
       {"cpu", std::min(limit("requests.cpu"), limit("limits.cpu") - agents * agent_limit_millicores)},
       {"memory", std::min(limit("requests.memory"), limit("limits.memory") - agents * agent_limit_mib * one_mib)}},
      accelerator);
}

QuotaRoom quota_room(const ClusterFacts& facts, const PodPool& pool) {
  QuotaRoom room;
  if (facts.quotas.empty()) return room;
  const auto seen = use_of_namespace(facts);
  for (const auto& [name, quota] : facts.quotas) {
    if (!std::ranges::all_of(array_at(quota.scopes, {}), [&](const Json& each) { return is_in_scope(each, pool); }))
      continue;
    for (const auto& [resource, least] : smallest_pod(pool)) {
      if (!quota.hard.contains(resource)) continue;
      const auto used = std::max(amount_of(quota.used, resource), quota.scopes.empty() ? amount_of(seen, resource) : 0);
      const auto left = std::max(0.0, quota.hard.at(resource) - used);
      auto& lowest = room.left.try_emplace(resource, left).first->second;
      lowest = std::min(lowest, left);
      room.is_used = room.is_used || used > 0;
      if (left < least) room.full = "exceeded quota: " + name + ", limited: " + resource;
    }
  }
  return room;
}

void keep_within_quota(const QuotaRoom& room, const PodPool& pool, const std::vector<NodeResources*>& free) {
  if (room.left.empty()) return;
  const auto unit = pool.pool.has_accelerators() ? &NodeResources::accelerators : &NodeResources::cores;
  std::vector<NodeResources*> open;
  std::ranges::copy_if(free, std::back_inserter(open), [&](auto* node) { return node->*unit > 0 && node->cores > 0; });
  open.resize(room.full.empty() ? nodes_to_open(room, pool, open) : 0);
  auto next_open = open.begin();
  for (auto* node : free) {
    if (next_open != open.end() && *next_open == node) {
      ++next_open;
    } else {
      *node = {};
    }
  }
  const auto left = room.for_jobs(pool.resource, open.size());
  deal_in_order(left.*unit, unit, open);
  if (pool.pool.has_accelerators()) deal_by_units(left.cores, &NodeResources::cores, unit, open);
  deal_by_units(left.memory_mib, &NodeResources::memory_mib, unit, open);
}

}  // namespace hansa::kubernetes

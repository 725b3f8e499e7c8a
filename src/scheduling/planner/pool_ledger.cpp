#include "src/scheduling/planner/pool_ledger.hpp"

#include <algorithm>
#include <bit>
#include <utility>

#include "hansa/invariant.hpp"

namespace hansa {
namespace {

using Candidate = std::pair<NodeResources, std::uint32_t>;  // what would be left, node

}  // namespace

NodeResources minus(NodeResources from, const NodeResources& what) {
  return from -= what;
}

std::vector<std::uint32_t> best_fit(const std::vector<NodeResources>& free, const NodeResources& share,
                                    std::size_t count) {
  std::vector<Candidate> fitting;
  for (std::size_t node = 0; node < free.size(); ++node) {
    if (!free[node].covers(share)) continue;
    Candidate candidate{minus(free[node], share), static_cast<std::uint32_t>(node)};
    if (count > 1 || fitting.empty()) {
      fitting.push_back(candidate);
    } else {
      fitting.front() = std::min(fitting.front(), candidate);
    }
  }
  if (fitting.size() < count) return {};
  std::partial_sort(fitting.begin(), fitting.begin() + static_cast<std::ptrdiff_t>(count), fitting.end());
  std::vector<std::uint32_t> nodes;
  nodes.reserve(count);
  for (std::size_t i = 0; i < count; ++i) nodes.push_back(fitting[i].second);
  std::sort(nodes.begin(), nodes.end());
  return nodes;
}

PoolLedger::PoolLedger(Pool pool) : pool_(std::move(pool)), nodes_(pool_.nodes), free_(pool_.nodes, pool_.per_node) {
  for (auto& node : nodes_) node.users.resize(pool_.per_node.accelerators);
  auto& all = by_free_[pool_.per_node];
  for (std::uint32_t node = 0; node < pool_.nodes; ++node) all.insert(all.end(), node);
}

void PoolLedger::set_quota(Quota quota) {
  quota_ = std::move(quota);
  ++version_;
}

PoolUse PoolLedger::quota_use_after(Instant at) const {
  if (quota_.limits.empty()) return {};
  auto use = quota_use_;
  for (auto end = by_end_.begin(); end != by_end_.end() && end->first <= at; ++end)
    use = use - commitment(end->second).quota_use();
  return use;
}

Instant PoolLedger::quota_allows_from(const Shape& shape) const {
  auto use = quota_use_ + PoolUse::of(shape);
  auto from = quota_.allows_from(use);
  for (auto end = by_end_.begin(); end != by_end_.end() && end->first < from; ++end) {
    use = use - commitment(end->second).quota_use();
    from = std::max(end->first, quota_.allows_from(use));
  }
  return from;
}

// As best_fit(): what is left over orders the nodes as what is free does, since all give the same.
std::vector<std::uint32_t> PoolLedger::best_nodes(const Shape& shape, const std::vector<NodeResources>* within) const {
  std::vector<std::uint32_t> nodes;
  nodes.reserve(std::min<std::size_t>(shape.nodes, nodes_.size()));
  for (const auto& [free, here] : by_free_) {
    if (!free.covers(shape.per_node)) continue;
    for (const auto node : here) {
      if (within != nullptr && !(*within)[node].covers(shape.per_node)) continue;
      nodes.push_back(node);
      if (nodes.size() < shape.nodes) continue;
      const bool of_one_kind = nodes.front() == *here.begin();
      if (!of_one_kind) std::sort(nodes.begin(), nodes.end());
      return nodes;
    }
  }
  return {};
}

// Of the fullest nodes in use the first that is busy until `end` anyway, else the one that is busy longest.
std::uint32_t PoolLedger::node_busy_as_long(std::uint32_t fullest, const NodeResources& share,
                                            const std::vector<NodeResources>* within, Instant end) const {
  constexpr std::size_t looks_max = 32;
  std::size_t looks = 0;
  auto best = fullest;
  for (auto kind = by_free_.find(free_[fullest]); kind != by_free_.end() && kind->first != pool_.per_node; ++kind) {
    if (!kind->first.covers(share)) continue;
    for (const auto node : kind->second) {
      if (nodes_[best].busy_until >= end || ++looks > looks_max) return best;
      const bool may = within == nullptr || (*within)[node].covers(share);
      if (may && nodes_[node].busy_until > nodes_[best].busy_until) best = node;
    }
  }
  return best;
}

std::optional<Allocation> PoolLedger::place(const Shape& shape, const std::vector<NodeResources>* within,
                                            std::optional<Instant> expected_end) const {
  if (!quota_.allows(quota_use_ + PoolUse::of(shape))) return std::nullopt;
  auto nodes = best_nodes(shape, within);
  if (nodes.empty()) return std::nullopt;
  if (expected_end && nodes.size() == 1) nodes[0] = node_busy_as_long(nodes[0], shape.per_node, within, *expected_end);
  Allocation allocation{.pool = pool_.name, .per_node = shape.per_node};
  allocation.nodes.reserve(nodes.size());
  for (const auto node : nodes) allocation.nodes.push_back(share_on(node, shape.per_node.accelerators));
  return allocation;
}

bool PoolLedger::has_room(const Shape& shape) const {
  std::size_t fitting = 0;
  for (const auto& [free, nodes] : by_free_) fitting += free.covers(shape.per_node) ? nodes.size() : 0;
  return fitting >= shape.nodes && quota_.allows(quota_use_ + PoolUse::of(shape));
}

std::uint32_t PoolLedger::gap_for(const Allocation& allocation) const {
  if (allocation.nodes.size() != 1) return 0;
  const auto& free = free_[allocation.nodes.front().node];
  if (free == pool_.per_node) return 0;
  return pool_.has_accelerators() ? free.accelerators : free.cores;
}

// Within the smallest aligned group that has enough free, such as 4 to 7: neighbours share a switch or a socket.
NodeShare PoolLedger::share_on(std::uint32_t node, std::uint32_t accelerators) const {
  NodeShare share{.node = node};
  const auto& users = nodes_[node].users;
  for (std::size_t group = std::bit_ceil(std::max(1u, accelerators));; group *= 2) {
    for (std::uint32_t i = 0; i < users.size() && share.accelerators.size() < accelerators; ++i) {
      if (i % group == 0) share.accelerators.clear();
      if (users[i] == 0) share.accelerators.push_back(i);
    }
    if (share.accelerators.size() == accelerators || group >= users.size()) return share;
  }
}

CommitmentId PoolLedger::take(Allocation allocation, Instant end, bool foreign) {
  const bool overlaps = !is_free(allocation);
  return enter({.allocation = std::move(allocation), .end = end, .overlaps = overlaps, .foreign = foreign});
}

CommitmentId PoolLedger::take_free(Allocation allocation, Instant end, const JobId& job) {
  invariant(is_free(allocation), "no node is given more than it has, and the nodes of a gang are distinct", job);
  return enter({std::move(allocation), end});
}

CommitmentId PoolLedger::enter(Commitment commitment) {
  const auto id = ++last_id_;
  change(commitment.allocation, +1);
  quota_use_ = quota_use_ + commitment.quota_use();
  by_end_.emplace(commitment.end, id);
  if (commitment.overlaps) ++overlaps_;
  commitments_.emplace(id, std::move(commitment));
  return id;
}

void PoolLedger::expect_end(CommitmentId id, Instant at, bool counted_on) {
  auto& commitment = commitments_.at(id);
  commitment.expected_end = at;
  for (const auto& share : commitment.allocation.nodes) {
    if (share.node < nodes_.size()) nodes_[share.node].busy_until = std::max(nodes_[share.node].busy_until, at);
  }
  if (!counted_on || at >= commitment.end) return;
  limits_[{at, id}] = commitment.end;
  move_end(id, at);
}

bool PoolLedger::extend_overdue(Instant now) {
  const auto before = limits_.size();
  while (!limits_.empty() && next_counted_on() <= now) {
    const auto limit = limits_.extract(limits_.begin());
    move_end(limit.key().second, limit.mapped());
  }
  return limits_.size() < before;
}

void PoolLedger::move_end(CommitmentId id, Instant to) {
  by_end_.erase({std::exchange(commitments_.at(id).end, to), id});
  by_end_.emplace(to, id);
  ++version_;
}

void PoolLedger::give(CommitmentId id) {
  const auto found = commitments_.find(id);
  if (found == commitments_.end()) return;
  change(found->second.allocation, -1);
  quota_use_ = quota_use_ - found->second.quota_use();
  by_end_.erase({found->second.end, id});
  limits_.erase({found->second.end, id});
  if (found->second.overlaps) --overlaps_;
  commitments_.erase(found);
}

void PoolLedger::change(const Allocation& allocation, int sign) {
  ++version_;
  for (const auto& share : allocation.nodes) {
    if (share.node >= nodes_.size()) continue;  // the pool was larger when this was found
    auto& node = nodes_[share.node];
    if (sign > 0) {
      node.used += allocation.per_node;
    } else {
      node.used -= allocation.per_node;
      if (node.used == NodeResources{}) node.busy_until = Instant::min();
    }
    for (const auto index : share.accelerators) {
      if (index < node.users.size()) node.users[index] = static_cast<std::uint16_t>(node.users[index] + sign);
    }
    update_free(share.node);
  }
}

// Indices count as well as numbers: a run found at a restart may name accelerators that another was given.
void PoolLedger::update_free(std::size_t node) {
  auto free = minus(pool_.per_node, nodes_[node].used);
  const auto& users = nodes_[node].users;
  const auto idle = static_cast<std::uint32_t>(std::count(users.begin(), users.end(), 0));
  free.accelerators = std::min(free.accelerators, idle);
  if (free == free_[node]) return;
  const auto old = by_free_.find(free_[node]);
  old->second.erase(static_cast<std::uint32_t>(node));
  if (old->second.empty()) by_free_.erase(old);
  by_free_[free].insert(static_cast<std::uint32_t>(node));
  free_[node] = free;
}

bool PoolLedger::is_free(const Allocation& allocation) const {
  const NodeShare* previous = nullptr;
  for (const auto& share : allocation.nodes) {
    if (previous && share.node <= previous->node) return false;
    if (share.node >= nodes_.size() || !free_[share.node].covers(allocation.per_node)) return false;
    const auto& users = nodes_[share.node].users;
    for (const auto index : share.accelerators) {
      if (index >= users.size() || users[index] != 0) return false;
    }
    previous = &share;
  }
  return true;
}

bool PoolLedger::is_sound(CommitmentId id) const {
  const auto& shares = commitment(id).allocation.nodes;
  return std::all_of(shares.begin(), shares.end(), [&](const NodeShare& share) {
    if (share.node >= nodes_.size() || !pool_.per_node.covers(nodes_[share.node].used)) return false;
    const auto& users = nodes_[share.node].users;
    return std::all_of(share.accelerators.begin(), share.accelerators.end(),
                       [&](std::uint32_t index) { return index < users.size() && users[index] == 1; });
  });
}

std::uint64_t PoolLedger::units_free() const {
  std::uint64_t units = 0;
  for (const auto& [free, nodes] : by_free_)
    units += nodes.size() * (pool_.has_accelerators() ? free.accelerators : free.cores);
  const auto room = quota_.room_beside(quota_use_, {.accelerators = ~0u, .cores = ~0u});
  return std::min<std::uint64_t>(units, pool_.has_accelerators() ? room.accelerators : room.cores);
}

std::uint32_t PoolLedger::nodes_wholly_free() const {
  const auto found = by_free_.find(pool_.per_node);
  if (found == by_free_.end()) return 0;
  const auto within_quota = units_free() / std::max<std::uint64_t>(1, pool_.units_per_node());
  return static_cast<std::uint32_t>(std::min<std::uint64_t>(found->second.size(), within_quota));
}

NodeResources PoolLedger::largest_free() const {
  NodeResources largest;
  for (const auto& [free, nodes] : by_free_) {
    largest.accelerators = std::max(largest.accelerators, free.accelerators);
    largest.cores = std::max(largest.cores, free.cores);
    largest.memory_mib = std::max(largest.memory_mib, free.memory_mib);
  }
  return quota_.room_beside(quota_use_, largest);
}

}  // namespace hansa

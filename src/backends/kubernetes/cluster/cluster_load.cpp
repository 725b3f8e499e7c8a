#include "src/backends/kubernetes/cluster/cluster_load.hpp"

#include <algorithm>
#include <cmath>
#include <set>

#include "hansa/types/host_list.hpp"
#include "src/backends/kubernetes/cluster/node_match.hpp"
#include "src/backends/kubernetes/cluster/node_models.hpp"
#include "src/backends/kubernetes/cluster/pod_marks.hpp"
#include "src/backends/kubernetes/cluster/quota_room.hpp"

namespace hansa::kubernetes {
namespace {

struct NodeUse {
  Amounts all, of_others;
};
using NodeUses = std::map<std::string, NodeUse>;

NodeUses uses_by_node(const ClusterFacts& facts) {
  NodeUses uses;
  for (const auto& [name, pod] : facts.pods) {
    if (!facts.nodes || pod.node.empty()) continue;
    add_amounts(uses[pod.node].all, pod.requests);
    if (!pod.own) add_amounts(uses[pod.node].of_others, pod.requests);
  }
  return uses;
}

NodeResources lesser(const NodeResources& a, const NodeResources& b) {
  return {std::min(a.accelerators, b.accelerators), std::min(a.cores, b.cores), std::min(a.memory_mib, b.memory_mib)};
}

struct PoolNode {
  std::string name;       // empty: not known
  std::string closed;     // why the node takes no pod; empty: it is open
  NodeResources offered;  // what would be free if the site had no pod on the node
  NodeResources free;
  NodeResources own;
  bool has_accelerators = false;
  std::set<std::string> hosts;  // the real nodes of the pods that are counted on this one

  // A site that may not read the nodes still learns their names from its own pods.
  std::string shown_name() const { return name.empty() ? compact_host_list({hosts.begin(), hosts.end()}) : name; }
};

class PoolLoad {
 public:
  PoolLoad(const PodPool& pool, std::size_t number, Instant guessed_end)
      : pool_(pool), size_(pool.pool.per_node), number_(number), guessed_end_(guessed_end) {}

  void add(const ClusterFacts& facts, const AvoidedNodes& avoided, NodeUses& uses, ClusterLoad& report) {
    auto& places = report.places[pool_.pool.name];
    places.sees_nodes = facts.nodes.has_value();
    if (facts.nodes) find_nodes(*facts.nodes, accelerator_resources(facts, {}), uses, places.barred);
    close_avoided(avoided, places.barred);
    choose_nodes();
    const bool may_come = !facts.nodes || (pool_.may_grow && !avoided.contains(missing_nodes_of(pool_.pool.name)));
    const PoolNode missing{.closed = "node(s) didn't match Pod's node affinity/selector"};
    nodes_.resize(pool_.pool.nodes, may_come ? PoolNode{.offered = size_, .free = size_} : missing);
    for (const auto& node : nodes_) places.nodes.push_back(node.name);
    add_runs(facts, report);
    for (const auto& node : nodes_) report.nodes[pool_.pool.name].push_back({node.shown_name(), node.closed});
    for (std::uint32_t node = 0; node < nodes_.size(); ++node) add_foreign(node, report);
    report.pools.push_back(outlook(facts));
  }

 private:
  NodeResources left_on(const NodeFacts& node, const Amounts& used) const {
    auto left = node.allocatable;
    add_amounts(left, used, -1);
    const bool is_full = (node.allocatable.contains("pods") && amount_of(left, "pods") < one_unit) ||
                         amount_of(left, "memory") < least_request_mib * one_mib;
    return is_full ? NodeResources{} : lesser(size_, whole_resources(left, pool_.resource));
  }

  void find_nodes(const std::map<std::string, NodeFacts>& all, const std::vector<std::string>& accelerators,
                  NodeUses& uses, std::vector<std::string>& barred) {
    for (const auto& [name, node] : all) {
      if (!is_node_of(pool_, node)) {
        if (is_selected(pool_, node) && why_closed(node, pool_).empty()) barred.push_back(name);
        continue;
      }
      auto& added = nodes_.emplace_back(PoolNode{.name = name, .closed = why_closed(node, pool_)});
      added.has_accelerators = !resources_of_node(node, accelerators).empty();
      if (!added.closed.empty()) continue;
      added.offered = left_on(node, uses[name].of_others);
      added.free = left_on(node, uses[name].all);
    }
  }

  void close_avoided(const AvoidedNodes& avoided, std::vector<std::string>& barred) {
    const auto is_sound = [&](const PoolNode& node) { return node.closed.empty() && !avoided.contains(node.name); };
    if (2 * std::ranges::count_if(nodes_, is_sound) < std::ranges::count(nodes_, "", &PoolNode::closed)) return;
    for (auto& node : nodes_) {
      if (!node.closed.empty() || is_sound(node)) continue;
      node.closed = node.name + ": " + avoided.at(node.name);
      node.offered = node.free = {};
      barred.insert(barred.begin(), node.name);
    }
  }

  // If more nodes match than the pool has, the emptiest are chosen. The site's own pods do not change that choice. A
  // CPU pool takes nodes with accelerators last.
  void choose_nodes() {
    std::ranges::stable_sort(nodes_, std::greater{}, [](const PoolNode& node) {
      return std::tuple(node.closed.empty(), !node.has_accelerators, node.offered);
    });
    nodes_.resize(std::min<std::size_t>(nodes_.size(), pool_.pool.nodes));
    std::ranges::sort(nodes_, {}, [](const PoolNode& node) { return std::tie(node.has_accelerators, node.name); });
  }

  NodeResources share_of(const PodFacts& pod) const {
    auto rounded_up = pod.requests;
    add_amounts(rounded_up, {{"cpu", one_unit - 1}, {"memory", one_mib - 1}});
    return lesser(size_, whole_resources(rounded_up, pool_.resource));
  }

  // Counts each pod on its real node, or else on the node that the planner chose. If two pods of a run share a node,
  // the second counts as a foreign use there.
  void add_runs(const ClusterFacts& facts, LoadReported& report) {
    std::map<std::string, std::uint32_t> numbers;
    for (std::uint32_t node = 0; node < nodes_.size(); ++node) numbers[nodes_[node].name] = node;
    std::map<RunKey, std::pair<NodeResources, std::set<std::uint32_t>>> runs;
    for (const auto& [name, pod] : facts.pods) {
      if (!pod.own || pod.own->pool != pool_.pool.name) continue;
      const bool is_there = !pod.node.empty() && numbers.contains(pod.node);
      const auto node = is_there ? numbers[pod.node] : pod.own->node;
      if (node >= nodes_.size()) continue;
      auto& [share, nodes] = runs[pod.own->run];
      share = share_of(pod);
      nodes.insert(node);
      if (!pod.node.empty()) nodes_[node].hosts.insert(pod.node);
      if (!is_there) nodes_[node].free -= share;
    }
    for (const auto& [run, taken] : runs) {
      Allocation allocation{.pool = pool_.pool.name, .per_node = taken.first};
      for (const auto node : taken.second) {
        allocation.nodes.push_back(share_on(node, nodes_[node].own.accelerators, taken.first.accelerators));
        nodes_[node].own += taken.first;
      }
      own_ = own_ + PoolUse::of(allocation);
      report.uses.push_back({.run = run, .allocation = std::move(allocation)});
    }
  }

  NodeShare share_on(std::uint32_t node, std::uint32_t first, std::uint32_t count) const {
    NodeShare share{.node = node};
    for (std::uint32_t i = 0; i < count; ++i) share.accelerators.push_back((first + i) % size_.accelerators);
    return share;
  }

  void add_foreign(std::uint32_t number, LoadReported& report) const {
    const auto& node = nodes_[number];
    auto taken = size_;
    taken -= node.own;
    taken -= node.free;
    if (taken == NodeResources{}) return;
    const RunKey key{.job = {.store = {}, .number = std::uint64_t{number_ + 1} << 32 | number}, .epoch = {1}};
    report.uses.push_back(
        {.run = key,
         .foreign = true,
         .allocation = {.pool = pool_.pool.name,
                        .per_node = taken,
                        .nodes = {share_on(number, size_.accelerators - taken.accelerators, taken.accelerators)}},
         .end = node.closed.empty() ? guessed_end_ : end_of_time,
         .is_down = !node.closed.empty()});
  }

  // A quota that the site's own runs fill does not close the pool: new jobs just wait for those runs to end.
  LoadReported::Outlook outlook(const ClusterFacts& facts) const {
    const auto usable = std::ranges::count(nodes_, "", &PoolNode::closed);
    LoadReported::Outlook told{.pool = pool_.pool.name, .nodes_usable = static_cast<std::uint32_t>(usable)};
    told.limits = quota_limits(facts, pool_, own_, guessed_end_);
    if (own_.parts == 0) told.closed = quota_room(facts, pool_).full;
    if (usable == 0 && !nodes_.empty()) told.closed = nodes_.front().closed;
    told.ceilings = quota_ceilings(facts, pool_);
    const auto closed = std::ranges::find_if(nodes_, [](const PoolNode& node) { return !node.closed.empty(); });
    if (closed != nodes_.end()) told.ceilings.push_back({{.most = PoolUse::of(usable, size_)}, closed->closed});
    return told;
  }

  const PodPool& pool_;
  const NodeResources size_;
  const std::size_t number_;
  const Instant guessed_end_;
  std::vector<PoolNode> nodes_;
  PoolUse own_;
};

}  // namespace

ClusterLoad cluster_load(const std::vector<PodPool>& pools, const ClusterFacts& facts, Instant now,
                         const AvoidedNodes& avoided) {
  constexpr Duration step = std::chrono::minutes(10);  // rounded, so that each call need not give a new report
  const Instant guessed_end = Instant{now.time_since_epoch() / step * step} + std::chrono::hours(1);
  auto uses = uses_by_node(facts);
  ClusterLoad report;
  for (std::size_t pool = 0; pool < pools.size(); ++pool)
    PoolLoad(pools[pool], pool, guessed_end).add(facts, avoided, uses, report);
  return report;
}

}  // namespace hansa::kubernetes

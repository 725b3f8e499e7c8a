#include "src/scheduling/planner/node_groups.hpp"

#include <algorithm>

namespace hansa {

void take_between(FreeSteps& steps, const NodeResources& share, Instant from, Instant until) {
  if (until <= from) return;
  const auto cut = [&](Instant at) {
    auto next = std::partition_point(steps.begin(), steps.end(), [&](const FreeStep& step) { return step.at < at; });
    if (next == steps.end() || next->at != at) next = steps.insert(next, {at, (next - 1)->free});
    return next - steps.begin();
  };
  const auto first = cut(from);
  const auto last = cut(until);
  for (auto i = first; i < last; ++i) steps[i].free -= share;
  // Merge equal neighbours. Only the steps that changed can have become equal.
  const auto changed = steps.begin() + std::max<std::ptrdiff_t>(first - 1, 0), rest = steps.begin() + last + 1;
  steps.erase(std::unique(changed, rest, [](const FreeStep& a, const FreeStep& b) { return a.free == b.free; }), rest);
}

NodeGroups::NodeGroups(const Pool& pool) : per_node_(pool.per_node), nodes_(pool.nodes) {
  auto& idle = groups_.emplace_back(Group{.steps = {{Instant::min(), per_node_}}, .nodes = {}});
  for (std::uint32_t node = 0; node < pool.nodes; ++node) idle.nodes.insert(idle.nodes.end(), node);
  by_steps_[idle.steps] = 0;
}

// Commitments are compared by content too, because a copy of the ledger gives out the same ids as its original.
void NodeGroups::update(const PoolLedger& ledger, Instant now) {
  auto before = std::exchange(known_, {});
  known_.reserve(ledger.commitments().size());
  auto old = before.begin();
  for (const auto& [id, taken] : ledger.commitments()) {
    while (old != before.end() && old->id < id) withdraw(*old++);
    const Use use{likely_end(taken, now), taken.allocation.per_node};
    const bool is_same = old != before.end() && old->id == id && old->use == use &&
                         std::ranges::equal(old->nodes, taken.allocation.nodes, {}, {}, &NodeShare::node);
    known_.push_back(is_same ? std::move(*old++) : enter(id, use, taken.allocation));
  }
  while (old != before.end()) withdraw(*old++);
  for (const auto node : std::exchange(changed_, {})) regroup(node);
}

NodeGroups::Known NodeGroups::enter(CommitmentId id, const Use& use, const Allocation& allocation) {
  Known known{id, use, {}};
  for (const auto& share : allocation.nodes) {
    known.nodes.push_back(share.node);
    if (share.node >= nodes_.size()) continue;
    nodes_[share.node].uses.push_back(use);
    changed_.insert(share.node);
  }
  return known;
}

void NodeGroups::withdraw(const Known& known) {
  for (const auto node : known.nodes) {
    if (node >= nodes_.size()) continue;
    auto& uses = nodes_[node].uses;
    uses.erase(std::ranges::find(uses, known.use));
    changed_.insert(node);
  }
}

void NodeGroups::regroup(std::uint32_t number) {
  auto& node = nodes_[number];
  if (auto& former = groups_[node.group]; former.nodes.erase(number) > 0 && former.nodes.empty()) {
    by_steps_.erase(former.steps);
    unused_groups_.push_back(node.group);
  }
  FreeSteps steps{{Instant::min(), per_node_}};
  for (const auto& use : node.uses) take_between(steps, use.share, Instant::min(), use.end);
  if (unused_groups_.empty()) {
    unused_groups_.push_back(groups_.size());
    groups_.emplace_back();
  }
  const auto [place, is_new] = by_steps_.try_emplace(steps, unused_groups_.back());
  node.group = place->second;
  groups_[node.group].nodes.insert(number);
  if (!is_new) return;
  unused_groups_.pop_back();
  groups_[node.group].steps = std::move(steps);
}

}  // namespace hansa

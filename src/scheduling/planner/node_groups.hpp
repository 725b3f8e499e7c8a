// NodeGroups: the nodes of a pool, grouped by what they have free over the time to come.
//
// Idle nodes are one group, and so are the nodes of one wide job. A search looks at each group once. An update regroups
// only the nodes whose runs have changed.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <vector>

#include "src/scheduling/planner/pool_ledger.hpp"

namespace hansa {

struct FreeStep {
  Instant at;
  NodeResources free;

  auto operator<=>(const FreeStep&) const = default;
};
// Ascending by time. Each step holds until the next, and the last for ever.
using FreeSteps = std::vector<FreeStep>;

void take_between(FreeSteps& steps, const NodeResources& share, Instant from, Instant until);

// Returns the time at which a run will probably end: its expected end, or its time limit once that end has passed.
inline Instant likely_end(const Commitment& taken, Instant now) {
  return taken.expected_end > now ? std::min(taken.expected_end, taken.end) : taken.end;
}

class NodeGroups {
 public:
  struct Group {
    FreeSteps steps;
    std::set<std::uint32_t> nodes;  // empty: this group is not in use
  };

  explicit NodeGroups(const Pool& pool);
  // `ledger` may be any ledger of this pool, also a copy.
  void update(const PoolLedger& ledger, Instant now);

  const std::vector<Group>& all() const { return groups_; }
  std::size_t group_of(std::uint32_t node) const { return nodes_[node].group; }
  std::size_t node_count() const { return nodes_.size(); }

 private:
  struct Use {
    Instant end;
    NodeResources share;

    bool operator==(const Use&) const = default;
  };
  struct Node {
    std::vector<Use> uses;
    std::size_t group = 0;
  };
  struct Known {
    CommitmentId id = 0;
    Use use;
    std::vector<std::uint32_t> nodes;
  };

  Known enter(CommitmentId id, const Use& use, const Allocation& allocation);
  void withdraw(const Known& known);
  void regroup(std::uint32_t number);

  NodeResources per_node_;
  std::vector<Node> nodes_;
  std::vector<Known> known_;  // the ledger's commitments at the last update, sorted by id
  std::vector<Group> groups_;
  std::map<FreeSteps, std::size_t> by_steps_;
  std::vector<std::size_t> unused_groups_;
  std::set<std::uint32_t> changed_;  // the nodes to regroup; used only during an update
};

}  // namespace hansa

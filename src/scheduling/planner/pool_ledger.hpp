// PoolLedger: what of one pool is taken, node by node, by whom and until when at the latest.
//
// A commitment is an allocation with an expected end: a run under way (since + time limit) or units held for a bid.
// What is found at a restart is entered as it is found, even if it takes more than a node has; a node then simply has
// nothing free. Placing packs: of the nodes that cover a share the fullest are taken, so that whole nodes stay whole
// for gangs; and runs that end alike share a node, so that it becomes whole again. The nodes of a gang are distinct.
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "hansa/types/ids.hpp"
#include "hansa/types/resources.hpp"
#include "hansa/types/time.hpp"
#include "src/scheduling/planner/quota.hpp"

namespace hansa {

// When something that starts then and may take so long is over, at the latest.
inline Instant end_after(Instant start, Duration limit) {
  return limit >= end_of_time - start ? end_of_time : start + std::max(limit, Duration{0});
}

// Names a commitment within its ledger; never used again.
using CommitmentId = std::uint64_t;

struct Commitment {
  Allocation allocation;
  Instant end;
  bool overlaps = false;               // part of it was taken already, or is not there
  Instant expected_end = end_of_time;  // for estimates alone
  bool foreign = false;                // not the site's own

  PoolUse quota_use() const { return foreign ? PoolUse{} : PoolUse::of(allocation); }
};

class PoolLedger {
 public:
  explicit PoolLedger(Pool pool);

  const Pool& pool() const { return pool_; }
  std::size_t node_count() const { return nodes_.size(); }
  NodeResources free_on(std::size_t node) const { return free_[node]; }
  NodeResources used_on(std::size_t node) const { return nodes_[node].used; }
  PoolUse quota_use() const { return quota_use_; }

  const Quota& quota() const { return quota_; }
  void set_quota(Quota quota);
  // By what is still under way after `at`.
  PoolUse quota_use_after(Instant at) const;
  // When the quota leaves room for `shape`; Instant::min() if it does now.
  Instant quota_allows_from(const Shape& shape) const;

  // Where `shape` would go now. With `within`, a node must also have its share there (spare of a reservation).
  // With an `expected_end`, a part of a node prefers a node that is busy until then anyway.
  std::optional<Allocation> place(const Shape& shape, const std::vector<NodeResources>* within = nullptr,
                                  std::optional<Instant> expected_end = {}) const;
  // Whether place(shape) would succeed. It looks at each kind of node once, however many nodes the shape has.
  bool has_room(const Shape& shape) const;

  // The units that are free on the node which the allocation would share with others; 0 if it would share none.
  std::uint32_t gap_for(const Allocation& allocation) const;

  CommitmentId take(Allocation allocation, Instant end, bool foreign = false);
  // As take(), for what this site gives away itself instead of finding it taken: no node is given more than it has.
  CommitmentId take_free(Allocation allocation, Instant end, const JobId& job = {});
  void give(CommitmentId id);
  // One that is `counted_on` takes the place of the commitment's end, until extend_overdue() finds it passed.
  void expect_end(CommitmentId id, Instant at, bool counted_on);
  bool extend_overdue(Instant now);
  Instant next_counted_on() const { return limits_.empty() ? end_of_time : limits_.begin()->first.first; }
  const Commitment& commitment(CommitmentId id) const { return commitments_.at(id); }
  const std::map<CommitmentId, Commitment>& commitments() const { return commitments_; }
  const std::set<std::pair<Instant, CommitmentId>>& by_end() const { return by_end_; }

  // Whether nobody else was put onto what this commitment has.
  bool is_sound(CommitmentId id) const;
  // Whether any was found on units that were not free. What is free later can't be foretold then.
  bool has_overlaps() const { return overlaps_ > 0; }

  std::uint64_t units_free() const;
  std::uint32_t nodes_wholly_free() const;
  // The most that one node has free, each resource for itself.
  NodeResources largest_free() const;
  // Changes with every take and give, and with the quota.
  std::uint64_t version() const { return version_; }

 private:
  void move_end(CommitmentId id, Instant to);
  struct Node {
    NodeResources used;
    std::vector<std::uint16_t> users;     // of each accelerator
    Instant busy_until = Instant::min();  // the last expected end since it was empty
  };
  bool is_free(const Allocation& allocation) const;
  CommitmentId enter(Commitment commitment);
  void change(const Allocation& allocation, int sign);
  void update_free(std::size_t node);
  std::vector<std::uint32_t> best_nodes(const Shape& shape, const std::vector<NodeResources>* within) const;
  std::uint32_t node_busy_as_long(std::uint32_t fullest, const NodeResources& share,
                                  const std::vector<NodeResources>* within, Instant end) const;
  NodeShare share_on(std::uint32_t node, std::uint32_t accelerators) const;

  Pool pool_;
  Quota quota_;
  PoolUse quota_use_;
  std::vector<Node> nodes_;
  std::vector<NodeResources> free_;
  // Nodes by what they have free: of 20,000 equal nodes most are alike, and a search looks at each kind once.
  std::map<NodeResources, std::set<std::uint32_t>> by_free_;
  std::map<CommitmentId, Commitment> commitments_;
  std::set<std::pair<Instant, CommitmentId>> by_end_;
  std::map<std::pair<Instant, CommitmentId>, Instant> limits_;  // of those whose expected end is counted on
  CommitmentId last_id_ = 0;
  std::size_t overlaps_ = 0;
  std::uint64_t version_ = 0;
};

// Each resource less `what`, down to nothing.
NodeResources minus(NodeResources from, const NodeResources& what);

// Of `free` nodes that cover `share` the `count` fullest, lowest index first among equals; empty if there are fewer.
std::vector<std::uint32_t> best_fit(const std::vector<NodeResources>& free, const NodeResources& share,
                                    std::size_t count);

}  // namespace hansa

// WaitingLine: who waits, in which order, by kind of request.
//
// The idea: thousands of equal tasks ask the same question, so they are kept as one group, and only the first of each
// group stands in the line of each pool that could hold it. A scan over the line costs one step a group, however many
// wait in it. Ready runs and those that still stage or wait for their confirmation stand in two lines.
//
// Order: the time from which a run counts as waiting, then arrival. A place never changes while a run waits unless it
// is put with another time. Every operation is O(log n); an entry takes about 160 bytes.
#pragma once

#include <absl/container/btree_set.h>
#include <absl/container/node_hash_map.h>

#include <cstdint>
#include <map>
#include <set>
#include <vector>

#include "hansa/loan_planner.hpp"
#include "hansa/types/ids.hpp"
#include "hansa/types/resources.hpp"
#include "hansa/types/shares.hpp"
#include "hansa/types/time.hpp"
#include "src/scheduling/planner/rank.hpp"

namespace hansa {

// A pool that could hold the request. `units` are those that it makes useless for others like it: a request of 5 of a
// node's 8 accelerators takes 8.
struct Choice {
  std::uint32_t pool = 0;
  Shape shape;
  std::uint64_t units = 0;

  auto operator<=>(const Choice&) const = default;
};

// What makes requests equal for the queue: the pools that could hold them, most preferred first, and the time limit.
struct GroupKey {
  std::vector<Choice> choices;
  Duration limit{0};
  Tenure tenure = Tenure::guest;

  auto operator<=>(const GroupKey&) const = default;
};

GroupKey group_of(const std::vector<Pool>& pools, const ResourceRequest& request);

struct Place {
  Instant order;
  std::uint64_t arrival = 0;

  static Place before_all() { return {Instant::min(), 0}; }
  auto operator<=>(const Place&) const = default;
};

struct Group;

// Settled when a run joins the line.
struct WaitingTerms {
  Instant since;  // its place by arrival alone
  Duration expected_run{0};
  Instant promised = end_of_time;
  Instant bound = end_of_time;   // on its wait, whatever was promised
  Instant latest = end_of_time;  // later runs must not delay it beyond this: its promise, then its bound
  Rank rank_for_promise = Rank::promised;
  ShareId owner = 0;

  // Where it goes when it would miss `latest`. Of promises the earliest comes first.
  Instant order_if_late() const {
    return latest < bound ? in_rank(rank_for_promise, latest) : in_rank(Rank::at_bound, since);
  }
};

struct Waiting {
  Group* group = nullptr;
  Place place;
  bool ready = false;
  bool has_hold = false;  // units are held for it: it needs no place in the timetable
  WaitingTerms terms{};
};

using WaitingRun = std::pair<const RunKey, Waiting>;

// Lines hold only a pointer for each run. What they are ordered by does not change while it is in them.
struct Queued {
  const WaitingRun* run = nullptr;

  const Place& place() const { return run->second.place; }
  bool operator<(const Queued& other) const { return place() < other.place(); }
};

struct EarlierLatest {
  bool operator()(const WaitingRun* a, const WaitingRun* b) const {
    return Place{a->second.terms.latest, a->second.place.arrival} <
           Place{b->second.terms.latest, b->second.place.arrival};
  }
};

struct Group {
  using Line = absl::btree_set<Queued>;  // a B-tree takes half of what a node for each entry takes

  const GroupKey* key = nullptr;
  Line ready;
  Line unready;

  Line& line(bool is_ready) { return is_ready ? ready : unready; }
};

// The first of a group, as it stands in the line of a pool.
struct Front {
  Place place;
  Group* group = nullptr;

  auto operator<=>(const Front& other) const { return place <=> other.place; }
  bool operator==(const Front& other) const { return place == other.place; }
};

class WaitingLine {
 public:
  explicit WaitingLine(std::size_t pool_count) : pools_(pool_count) {}
  WaitingLine(const WaitingLine& other);
  WaitingLine& operator=(const WaitingLine&) = delete;
  WaitingLine& operator=(WaitingLine&&) = default;  // its nodes stay where they are

  // A run that waits already moves to its new place or group; it keeps its arrival.
  void put(const RunKey& run, const GroupKey& key, Instant order, bool ready, const WaitingTerms& terms = {});
  void move(const RunKey& run, Instant order);
  void erase(const RunKey& run);
  const Waiting* find(const RunKey& run) const;
  const WaitingRun* entry_of(const RunKey& run) const;
  void set_hold(const RunKey& run, bool has_hold);

  const std::set<Front>& fronts(std::size_t pool, bool ready) const {
    return ready ? pools_[pool].ready : pools_[pool].unready;
  }
  // Each owner's ready runs that prefer this pool.
  const std::map<ShareId, Group::Line>& by_owner(std::size_t pool) const { return pools_[pool].by_owner; }
  // Those that others may pass, by their latest start.
  const auto& by_latest() const { return by_latest_; }
  std::size_t size() const { return runs_.size(); }
  std::uint64_t arrivals() const { return arrivals_; }
  // What waits for this pool before all others, in units × seconds of time limit.
  std::uint64_t queued_unit_seconds(std::size_t pool) const { return pools_[pool].unit_seconds; }

 private:
  struct Hash {
    std::size_t operator()(const RunKey& run) const noexcept;
  };
  struct PoolLine {
    std::set<Front> ready;
    std::set<Front> unready;
    std::map<ShareId, Group::Line> by_owner;
    std::uint64_t unit_seconds = 0;
  };
  void insert(const RunKey& run, const GroupKey& key, const Waiting& waiting);
  void change_sides(WaitingRun& run);  // between those that are ready and those that are not
  void list_by_owner(const WaitingRun& run, bool is_listed);
  // Runs `change` on a group's line and lets its front stand where it then belongs.
  template <class Change>
  void change_line(Group& group, bool ready, Change change);

  absl::node_hash_map<RunKey, Waiting, Hash> runs_;  // looked up only, never walked in its own order
  std::map<GroupKey, Group> groups_;
  absl::btree_set<const WaitingRun*, EarlierLatest> by_latest_;
  std::vector<PoolLine> pools_;
  std::uint64_t arrivals_ = 0;
};

std::uint64_t unit_seconds_of(const GroupKey& key);

}  // namespace hansa

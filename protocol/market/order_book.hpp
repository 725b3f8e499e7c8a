// OrderBook: which jobs want a place, grouped by what they want.
//
// A thousand equal jobs are one question to the federation, not a thousand. Within a group the order is that of
// placing; those that wait come before those that were just submitted, because they were here first.
#pragma once

#include <absl/container/btree_map.h>

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <unordered_map>
#include <vector>

#include "hansa/types/ids.hpp"
#include "hansa/types/job.hpp"
#include "hansa/types/money.hpp"
#include "hansa/types/shares.hpp"
#include "hansa/types/time.hpp"
#include "protocol/market/explanation.hpp"

namespace hansa {

// What this site itself would do with the job, or the site in whose queue it waits.
struct HomeOffer {
  SiteName site;  // empty: this one
  Instant start;
  std::string pool;
  std::string model;
  double tflops = 0;  // of the whole shape; 0: unknown
  double price_per_hour = 0;
  std::size_t preference = 0;
  Instant order{};        // in the line of this site
  Shared<Terms> terms{};  // none in a bid without terms
  Energy energy_per_hour{};
  double share = 0;       // of its pool that the job takes
  bool deferred = false;  // `start` is a later hour: the job waits outside every queue
  double looseness = 0;   // of a start now (packing.hpp); 0 if nobody needs the pool's whole nodes

  // Then no other site is asked.
  bool is_good_enough(Instant now, const JobRequest& request) const {
    return start <= now && preference == 0 && !request.wishes.tells_pools_apart();
  }
};

struct PlaceOrder {
  JobId job;
  Shared<JobRequest> request;
  std::optional<HomeOffer> home;    // nothing: this site can't or may not run it
  bool waits_at_home = false;       // it is in the queue there already
  bool just_compared = false;       // and that was the best promise a moment ago
  std::vector<HomeOffer> others{};  // of this site: its other pools, and later hours
};

using GroupId = std::uint64_t;
using OrderNumber = std::uint64_t;
using OrderLine = absl::btree_map<OrderNumber, JobId>;  // a B-tree takes half of what a node for each entry takes

struct OrderGroup {
  GroupId id = 0;
  Shared<JobRequest> request;
  bool can_stay = false;                // this site could run them
  SiteName home_site;                   // where they could stay; empty: this site
  std::optional<HomeOffer> home;        // as last told; `start` of a waiting job is asked for anew
  std::vector<HomeOffer> others;        // as last told
  std::string queue_terms;              // jobs that rank by a figure and wait in a queue: its pool and their price
  OrderLine waiting;                    // at home, or nowhere because nobody has them yet
  OrderLine fresh;                      // want a verdict now
  std::optional<CallId> call;           // the one that is open for them
  Instant asked_at = Instant::min();    // the last call
  Duration pause{0};                    // until the next without better news
  std::optional<Instant> retry_at;      // when the pause is over
  bool has_had_award = false;           // then it may ask within a pause, for units that a host reports free
  std::uint64_t news_seen = 0;          // the state of gossip that the last call knew
  SharedExplanation explanation;        // of the last choice
  Instant order{};                      // the earliest group asks first for what becomes free
  Instant compare_at = Instant::min();  // when promises are asked for again
  std::uint32_t comparisons = 0;
  std::optional<ShareId> owner;  // once its jobs wait in no queue
  struct InVain {
    Instant at;
    std::uint64_t refused_with = 0;  // free units, if the site's policy or its software was the cause
    bool is_unpaid = false;          // the site made a bid that the jobs can't pay for
  };
  std::map<SiteName, InVain> asked_in_vain;  // though their digests showed room

  // Its jobs rank by a figure and are in no queue yet.
  bool compares_all() const { return request->wishes.ranks_by_figure() && queue_terms.empty(); }
  std::size_t size() const { return waiting.size() + fresh.size(); }
};

class OrderBook {
 public:
  struct Entry {
    GroupId group = 0;
    OrderNumber number : 62 = 0;
    bool is_fresh : 1 = true;
    bool at_home : 1 = false;
  };

  // Files an order, or files it anew; a job that waits already keeps its place in line.
  OrderGroup& put(const PlaceOrder& order);
  void erase(const JobId& job);
  // The verdict was that it waits: at home, if it can stay there.
  void settle(const JobId& job);

  const Entry* find(const JobId& job) const;
  OrderGroup* group(GroupId id);
  // The group after this place, in a circle, to walk them all in turns.
  using Turn = std::pair<Instant, GroupId>;
  OrderGroup* group_after(const Turn& turn);
  const std::map<GroupId, OrderGroup>& groups() const { return groups_; }
  std::size_t group_count() const { return groups_.size(); }
  std::size_t job_count() const { return entries_.size(); }
  // Groups with fresh jobs and no open call.
  const std::set<GroupId>& unasked() const { return unasked_; }
  // Groups that no queue holds, by their owner, the oldest first.
  const std::map<ShareId, std::set<GroupId>>& unqueued() const { return unqueued_; }
  void set_unqueued(OrderGroup& group, ShareId owner);
  void set_compare_at(OrderGroup& group, Instant at);
  bool has_to_compare(Instant now) const { return !comparisons_.empty() && comparisons_.begin()->first <= now; }
  // The first group whose time to compare has come. It is given once.
  OrderGroup* take_to_compare(Instant now);
  // The open call of a group changed.
  void note_call(OrderGroup& group, std::optional<CallId> call);

 private:
  OrderGroup& group_for(const PlaceOrder& order);
  void drop_if_empty(OrderGroup& group);
  void refresh(OrderGroup& group);

  absl::btree_map<JobId, Entry> entries_;
  std::map<GroupId, OrderGroup> groups_;
  std::unordered_multimap<std::uint64_t, GroupId> by_hash_;  // looked up only, never walked
  std::set<GroupId> unasked_;
  std::set<Turn> turns_;
  std::set<Turn> comparisons_;
  std::map<ShareId, std::set<GroupId>> unqueued_;
  GroupId last_group_ = 0;
  OrderNumber last_number_ = 0;
};

}  // namespace hansa

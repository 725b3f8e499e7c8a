#include "src/scheduling/planner/victims.hpp"

#include <algorithm>
#include <tuple>

#include "src/scheduling/planner/claim_rules.hpp"

namespace hansa {
namespace {

using Borrowers = std::vector<const Borrower*>;

// A pool as it would be without some of its borrowers.
class Clearing {
 public:
  Clearing(const PoolLedger& ledger, const Shape& shape, const std::vector<bool>& open)
      : ledger_(ledger), shape_(shape), open_(open), quota_use_(ledger.quota_use() + PoolUse::of(shape)) {
    for (std::size_t node = 0; node < ledger.node_count(); ++node) {
      used_.push_back(ledger.used_on(node));
      if (fits_on(node)) ++fitting_;
    }
  }

  void take_out(const Borrower& borrower) { change(*borrower.allocation, false); }
  void put_back(const Borrower& borrower) { change(*borrower.allocation, true); }
  bool fits() const { return fitting_ >= shape_.nodes && ledger_.quota().allows(quota_use_); }
  NodeResources lack_on(std::size_t node) const {
    return minus(NodeResources(used_[node]) += shape_.per_node, ledger_.pool().per_node);
  }
  Allocation allocation() const {
    Allocation found{.pool = ledger_.pool().name, .per_node = shape_.per_node};
    for (std::uint32_t node = 0; found.nodes.size() < shape_.nodes; ++node) {
      if (fits_on(node)) found.nodes.push_back({.node = node});
    }
    return found;
  }

 private:
  bool fits_on(std::size_t node) const { return open_[node] && lack_on(node) == NodeResources{}; }
  void change(const Allocation& taken, bool is_there) {
    quota_use_ = is_there ? quota_use_ + PoolUse::of(taken) : quota_use_ - PoolUse::of(taken);
    for (const auto& share : taken.nodes) {
      if (share.node >= used_.size()) continue;
      if (fits_on(share.node)) --fitting_;
      is_there ? used_[share.node] += taken.per_node : used_[share.node] -= taken.per_node;
      if (fits_on(share.node)) ++fitting_;
    }
  }

  const PoolLedger& ledger_;
  const Shape& shape_;
  const std::vector<bool>& open_;
  PoolUse quota_use_;
  std::vector<NodeResources> used_;
  std::size_t fitting_ = 0;
};

Instant gone_at(const Borrower& borrower, Instant now) {
  const auto& loan = borrower.loan;
  const auto by_notice = loan.is_leaving ? end_of_time : std::max(now, loan.reclaimable_at) + loan.notice;
  return std::max(now + Duration{1}, std::min(loan.ends_at, by_notice));
}

// The unit-seconds of work that the run loses if it saves no checkpoint at its notice.
double work_at_risk(const Borrower& borrower, Instant now) {
  const auto all = PoolUse::of(*borrower.allocation).resources;
  return seconds(gone_at(borrower, now) - borrower.loan.saved_at) *
         (all.accelerators > 0 ? all.accelerators : all.cores);
}

// Returns the earliest time at which enough borrowers can have left for the owner's job to fit; nothing if never.
std::optional<Instant> soonest_fit(Clearing pool, Borrowers all, Instant now) {
  if (pool.fits()) return now;
  std::ranges::stable_sort(all, {}, [&](const Borrower* each) { return gone_at(*each, now); });
  for (const auto* each : all) {
    pool.take_out(*each);
    if (pool.fits()) return gone_at(*each, now);
  }
  return std::nullopt;
}

struct NodePrice {
  double runs = 0;  // the runs to preempt; one that frees n needed nodes counts 1/n on each
  double work = 0;
  Borrowers victims;  // pointers into one vector, so comparing them is defined

  bool operator<(const NodePrice& other) const {
    return std::tie(runs, work, victims) < std::tie(other.runs, other.work, other.victims);
  }
};

std::optional<NodePrice> price_of_node(NodeResources lack, Borrowers here, const Shape& shape, Instant now) {
  NodePrice price;
  while (lack != NodeResources{}) {
    const auto best = std::ranges::min_element(here, {}, [&](const Borrower* each) {
      return std::pair(minus(lack, each->allocation->per_node), work_at_risk(*each, now));
    });
    if (best == here.end()) return std::nullopt;
    const auto parts = static_cast<double>(std::min<std::size_t>((*best)->allocation->nodes.size(), shape.nodes));
    lack -= (*best)->allocation->per_node;
    price.runs += 1 / parts;
    price.work += work_at_risk(**best, now) / parts;
    price.victims.push_back(*best);
    here.erase(best);
  }
  return price;
}

// Orders the candidates for preemption, those on the cheapest node first. The rest follow, as a quota may need more.
Borrowers in_order_of_choice(const Clearing& pool, const Shape& shape, const std::vector<bool>& open,
                             Borrowers candidates, Instant now) {
  std::map<std::uint32_t, Borrowers> by_node;
  for (const auto* each : candidates) {
    for (const auto& share : each->allocation->nodes) {
      if (share.node < open.size() && open[share.node]) by_node[share.node].push_back(each);
    }
  }
  std::vector<NodePrice> prices;
  for (auto& [node, here] : by_node) {
    if (auto price = price_of_node(pool.lack_on(node), std::move(here), shape, now)) prices.push_back(*price);
  }
  std::sort(prices.begin(), prices.end());
  std::ranges::stable_sort(candidates, {}, [&](const Borrower* each) { return work_at_risk(*each, now); });
  prices.push_back({.victims = std::move(candidates)});
  Borrowers ordered;
  std::set<const Borrower*> listed;
  for (const auto& price : prices)
    std::ranges::copy_if(price.victims, std::back_inserter(ordered),
                         [&](auto* one) { return listed.insert(one).second; });
  return ordered;
}

// Spares each run in `taken_out`, the last first, if the shape still fits with it. Returns the runs that must leave.
Borrowers spare_the_needless(Clearing& pool, const Borrowers& taken_out) {
  Borrowers needed;
  for (auto each = taken_out.rbegin(); each != taken_out.rend(); ++each) {
    pool.put_back(**each);
    if (pool.fits() && claim_rule(ClaimRule::needless_victims_stay)) continue;
    pool.take_out(**each);
    needed.push_back(*each);
  }
  return needed;
}

}  // namespace

std::optional<Vacancy> find_vacancy(const PoolLedger& ledger, const Shape& shape, const std::vector<bool>& open,
                                    const std::vector<Borrower>& borrowers, Instant now) {
  Clearing pool(ledger, shape, open);
  Borrowers all, leaving, candidates;
  for (const auto& each : borrowers) all.push_back(&each);
  const auto by = soonest_fit(pool, all, now);
  if (!by) return std::nullopt;
  for (const auto* each : all) {
    if (gone_at(*each, now) <= *by) (each->loan.ends_at <= *by ? leaving : candidates).push_back(each);
  }
  for (const auto* each : leaving) pool.take_out(*each);
  candidates = in_order_of_choice(pool, shape, open, std::move(candidates), now);
  for (const auto* each : candidates) pool.take_out(*each);
  Vacancy vacancy{.notice_at = now, .start = *by};
  for (const auto* each : spare_the_needless(pool, candidates)) {
    vacancy.victims.push_back(each->run);
    vacancy.victim_nodes += each->allocation->nodes.size();
    vacancy.notice = std::max(vacancy.notice, each->loan.notice);
    vacancy.notice_at = std::max(vacancy.notice_at, each->loan.reclaimable_at);
  }
  vacancy.start = std::max(vacancy.start, vacancy.notice_at + vacancy.notice);
  vacancy.allocation = pool.allocation();
  return vacancy;
}

}  // namespace hansa

// EasyPlanner: how many of a pool's units jobs have, and how many no job could have.
#include "src/scheduling/planner/easy_planner.hpp"

namespace hansa {

// The ledger also counts the units of bids and claims. Nothing runs on those yet, so they are subtracted.
PoolUse EasyPlanner::use_of_runs(std::size_t pool) const {
  const auto& ledger = ledgers_[pool];
  auto use = ledger.quota_use();
  const auto leave_out = [&](const Under& under) {
    if (under.pool == pool) use = use - ledger.commitment(under.id).quota_use();
  };
  for (const auto& [bid, hold] : holds_) leave_out(hold.under);
  for (const auto& [run, claim] : claims_) leave_out(claim.under);
  return use;
}

// A node may be closed for several reasons at once, and jobs may still run on it. Each unit counts once.
UnitCounts EasyPlanner::counts_of(std::size_t pool, Instant now) const {
  const auto& facts = pool_facts_[pool];
  const auto units_in = [&](const NodeResources& part) -> std::uint64_t {
    return facts.has_accelerators() ? part.accelerators : part.cores;
  };
  UnitCounts counts{.used = units_in(use_of_runs(pool).resources)};
  std::map<std::uint32_t, std::uint64_t> closed;  // by node
  for (const auto& [key, use] : foreign_) {
    if (use.allocation.pool != facts.name) continue;
    for (const auto& share : use.allocation.nodes)
      (use.is_job() ? counts.used : closed[share.node]) += units_in(use.allocation.per_node);
  }
  const auto rented = closed_before(pool, now);
  for (const auto& [node, until] : rented) closed.try_emplace(node);
  for (const auto& [node, units] : closed) {
    if (node >= facts.nodes) continue;
    const auto taken = units_in(ledgers_[pool].used_on(node));
    const auto of_jobs = std::min<std::uint64_t>(taken - std::min(taken, units), facts.units_per_node());
    const auto without_job = facts.units_per_node() - of_jobs;
    counts.unavailable += rented.contains(node) ? without_job : std::min(units, without_job);
  }
  counts.used = std::min(counts.used, facts.units());
  counts.unavailable = std::min(counts.unavailable, facts.units() - counts.used);
  return counts;
}

}  // namespace hansa

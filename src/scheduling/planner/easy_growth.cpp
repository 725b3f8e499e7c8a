// EasyPlanner: a run that asks for a range of nodes waits for the fewest. When it starts in a pool for which nobody
// waits, it takes as many as are free. So it delays no reservation, and no run that starts at the same time.
#include "src/scheduling/planner/easy_planner.hpp"

namespace hansa {

void EasyPlanner::grow(StartDecision& decision, Instant now) {
  const auto wish = growing_.extract(decision.run);
  auto& under = running_.at(decision.run);
  if (!wish || states_[under.pool].has_head) return;
  const auto& request = wish.mapped()->resources;
  auto& ledger = ledgers_[under.pool];
  const auto expected_end = ledger.commitment(under.id).expected_end;
  ledger.give(under.id);
  auto fits = static_cast<std::uint32_t>(decision.allocation.nodes.size());
  auto most = std::min(nodes_wanted(request), ledger.pool().nodes);
  for (auto nodes = most; fits < most; nodes = fits + (most - fits + 1) / 2) {
    if (auto allocation =
            place_on_open(under.pool, shape_over(nodes, ledger.pool(), request), end_after(now, request.time_limit))) {
      decision.allocation = std::move(*allocation);
      fits = nodes;
    } else {
      most = nodes - 1;
    }
  }
  under.id = ledger.take_free(decision.allocation, end_after(now, request.time_limit), decision.run.job);
  ledger.expect_end(under.id, expected_end, options_.short_first);
}

}  // namespace hansa

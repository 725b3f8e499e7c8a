// EasyPlanner: nodes that are closed for a period, as for a rental. A run that would last into that period cannot use
// them. The ledger does not mark them as taken, since shorter runs may still use them.
#include <algorithm>

#include "src/scheduling/planner/easy_planner.hpp"

namespace hansa {

void EasyPlanner::close_nodes(const std::vector<ClosedNodes>& closed) {
  if (closed == closed_) return;
  closed_ = closed;
  closings_changed();
}

void EasyPlanner::closings_changed() {
  for (auto& state : states_) state.promise.reset();
  ++closings_;
  forget_estimates();
  changed();
}

void EasyPlanner::follow_closings(Instant now) {
  const bool has_changed = next_closing_change() <= now;
  now_ = now;
  if (std::erase_if(closed_, [&](const ClosedNodes& each) { return each.until <= now; }) > 0 || has_changed)
    closings_changed();
}

Instant EasyPlanner::next_closing_change() const {
  auto first = end_of_time;
  for (const auto& each : closed_) first = std::min(first, each.from > now_ ? each.from : each.until);
  return first;
}

bool EasyPlanner::has_closed_nodes(const std::string& pool) const {
  return std::ranges::count(closed_, pool, &ClosedNodes::pool) > 0;
}

// The nodes that are closed at any time up to `end`, each with the time at which it opens again.
std::map<std::uint32_t, Instant> EasyPlanner::closed_before(std::size_t pool, Instant end) const {
  std::map<std::uint32_t, Instant> opens;
  for (const auto& each : closed_) {
    if (each.pool != pool_facts_[pool].name || each.from > end) continue;
    for (const auto node : each.nodes) {
      if (node < ledgers_[pool].node_count()) opens[node] = std::max(opens[node], each.until);
    }
  }
  return opens;
}

bool EasyPlanner::reaches_closed(std::size_t pool, const Allocation& allocation, Instant end) const {
  const auto closed = closed_before(pool, end);
  return std::ranges::any_of(allocation.nodes, [&](const NodeShare& share) { return closed.contains(share.node); });
}

std::optional<Allocation> EasyPlanner::place_on_open(std::size_t pool, const Shape& shape, Instant end,
                                                     const std::vector<NodeResources>* within,
                                                     std::optional<Instant> expected_end) const {
  const auto& ledger = ledgers_[pool];
  auto anywhere = ledger.place(shape, within, expected_end);
  if (!anywhere || closed_.empty()) return anywhere;
  auto open = within != nullptr ? *within : std::vector(ledger.node_count(), ledger.pool().per_node);
  for (const auto& [node, until] : closed_before(pool, end)) open[node] = {};
  return ledger.place(shape, &open, expected_end);
}

// Returns a copy of the ledger in which each node that closes before `end` is fully taken until it opens again.
PoolLedger EasyPlanner::ledger_until(std::size_t pool, Instant end) const {
  auto ledger = ledgers_[pool];
  auto closed = closed_before(pool, end);
  for (const auto& [id, commitment] : ledgers_[pool].commitments()) {
    auto rest = commitment.allocation;
    for (const auto& share : rest.nodes) {
      if (closed.contains(share.node)) closed[share.node] = std::max(closed[share.node], commitment.end);
    }
    if (std::erase_if(rest.nodes, [&](const NodeShare& share) { return closed.contains(share.node); }) == 0) continue;
    ledger.give(id);
    if (!rest.nodes.empty()) ledger.take(std::move(rest), commitment.end, commitment.foreign);
  }
  for (const auto& [node, until] : closed)
    ledger.take({ledger.pool().name, ledger.pool().per_node, {{.node = node}}}, until, true);
  return ledger;
}

std::vector<PoolLedger> EasyPlanner::ledgers_until(Instant end) const {
  std::vector<PoolLedger> all;
  all.reserve(ledgers_.size());
  for (std::size_t pool = 0; pool < ledgers_.size(); ++pool) all.push_back(ledger_until(pool, end));
  return all;
}

// Reserves around closed nodes. A later start may overlap further closed periods, so it repeats until none is added.
Reservation EasyPlanner::reserve_on_open(const Choice& choice, Duration limit, Instant not_before) const {
  for (auto start = std::max(not_before, ledgers_[choice.pool].quota_allows_from(choice.shape));;) {
    const auto end = end_after(start, limit);
    auto reservation = reserve(ledger_until(choice.pool, end), choice.shape);
    start = reservation.start = std::max(start, reservation.start);
    if (closed_before(choice.pool, end_after(start, limit)) == closed_before(choice.pool, end)) return reservation;
  }
}

// Corrects an estimate for nodes that close later: the timetable knows only the nodes that are closed now.
Instant EasyPlanner::start_on_open(const Choice& choice, Duration limit, Instant estimated) const {
  if (closed_before(choice.pool, end_after(estimated, limit)) == closed_before(choice.pool, now_)) return estimated;
  return reserve_on_open(choice, limit, estimated).start;
}

// Whether too few nodes are open for the run. It must not head the queue, or others would lack a reservation for weeks.
bool EasyPlanner::waits_for_closed(const Choice& choice, Duration limit) const {
  if (closed_.empty()) return false;
  const auto closed = closed_before(choice.pool, end_after(now_, limit)).size();
  return choice.shape.nodes + closed > ledgers_[choice.pool].node_count();
}

}  // namespace hansa

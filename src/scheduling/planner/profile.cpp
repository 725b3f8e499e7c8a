#include "src/scheduling/planner/profile.hpp"

#include <algorithm>
#include <tuple>

namespace hansa {

Profile::Profile(const PoolLedger& ledger, Instant now) : nodes_(ledger.node_count()), quota_(ledger.quota()) {
  for (auto& steps : nodes_) {
    steps.reserve(4);
    steps.push_back({now, ledger.pool().per_node});
  }
  for (const auto& [id, taken] : ledger.commitments()) {
    const auto end = taken.expected_end > now ? std::min(taken.expected_end, taken.end) : taken.end;
    quota_.take(taken.quota_use(), now, end);
    for (const auto& share : taken.allocation.nodes) {
      if (share.node < nodes_.size()) take(nodes_[share.node], taken.allocation.per_node, now, end);
    }
  }
}

void Profile::take(Steps& steps, const NodeResources& share, Instant from, Instant until) {
  if (until <= from) return;
  const auto cut = [&](Instant at) {
    auto next = std::partition_point(steps.begin(), steps.end(), [&](const Step& step) { return step.at < at; });
    if (next == steps.end() || next->at != at) next = steps.insert(next, {at, (next - 1)->free});
    return next - steps.begin();
  };
  const auto first = cut(from);
  const auto last = cut(until);
  for (auto i = first; i < last; ++i) steps[i].free -= share;
  // Only what changed can have become equal to its neighbour.
  const auto changed = steps.begin() + std::max<std::ptrdiff_t>(first - 1, 0), rest = steps.begin() + last + 1;
  steps.erase(std::unique(changed, rest, [](const Step& a, const Step& b) { return a.free == b.free; }), rest);
}

Profile::Step Profile::first_gap(const Steps& steps, const NodeResources& share, Duration length, Instant from,
                                 Instant latest) {
  Step gap{std::max(from, steps.front().at), {}};
  for (auto step = steps.begin(); step != steps.end() && gap.at <= latest; ++step) {
    const auto until = step + 1 == steps.end() ? end_of_time : (step + 1)->at;
    if (until <= gap.at) continue;
    if (step->at <= gap.at) gap.free = step->free;
    if (!step->free.covers(share)) {
      gap.at = until;
    } else if (until >= end_after(gap.at, length)) {
      break;
    }
  }
  return gap;
}

Booking Profile::earliest_on_one(const NodeResources& share, Duration length, Instant from) const {
  Step best{end_of_time, {}};
  std::uint32_t chosen = 0;
  for (std::uint32_t node = 0; node < nodes_.size(); ++node) {
    const auto gap = first_gap(nodes_[node], share, length, from, best.at);
    if (std::tie(gap.at, gap.free) >= std::tie(best.at, best.free)) continue;
    best = gap;
    chosen = node;
  }
  return best.at >= end_of_time ? Booking{} : Booking{best.at, length, share, {chosen}};
}

// Waits for the last of the nodes that are free first, until these are all free at once. The fullest are taken.
Booking Profile::earliest_on_nodes(const Shape& shape, Duration length, Instant from) const {
  if (shape.nodes == 0 || shape.nodes > nodes_.size()) return {};
  if (shape.nodes == 1) return earliest_on_one(shape.per_node, length, from);
  std::vector<std::tuple<Instant, NodeResources, std::uint32_t>> gaps(nodes_.size());
  for (std::uint32_t node = 0; node < nodes_.size(); ++node) gaps[node] = {Instant::min(), {}, node};
  const auto last = gaps.begin() + shape.nodes - 1;
  do {
    for (auto& [at, free, node] : gaps) {
      if (at >= from) continue;
      const auto gap = first_gap(nodes_[node], shape.per_node, length, from, end_of_time);
      at = gap.at;
      free = gap.free;
    }
    std::nth_element(gaps.begin(), last, gaps.end());
    from = std::get<Instant>(*last);
    if (from >= end_of_time) return {};
  } while (std::any_of(gaps.begin(), last, [&](const auto& gap) { return std::get<Instant>(gap) != from; }));
  Booking booking{.start = from, .length = length, .per_node = shape.per_node};
  for (auto gap = gaps.begin(); gap <= last; ++gap) booking.nodes.push_back(std::get<std::uint32_t>(*gap));
  return booking;
}

Booking Profile::earliest(const Shape& shape, Duration length, Instant from) const {
  while (from < end_of_time) {
    auto booking = earliest_on_nodes(shape, length, from);
    from = quota_.earliest(PoolUse::of(shape), length, booking.start);
    if (from == booking.start) return booking;
  }
  return {};
}

void Profile::reserve(const Booking& booking) {
  const auto end = end_after(booking.start, booking.length);
  quota_.take(PoolUse::of(booking.nodes.size(), booking.per_node), booking.start, end);
  for (const auto node : booking.nodes) take(nodes_[node], booking.per_node, booking.start, end);
}

}  // namespace hansa

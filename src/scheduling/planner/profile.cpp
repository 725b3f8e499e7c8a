#include "src/scheduling/planner/profile.hpp"

#include <algorithm>

namespace hansa {
namespace {

// Returns the first time from `from` on with room for `share` during `length`. The search gives up beyond `latest`.
FreeStep first_gap(const FreeSteps& steps, const NodeResources& share, Duration length, Instant from, Instant latest) {
  FreeStep gap{from, {}};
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

}  // namespace

Profile::Profile(const PoolLedger& ledger, Instant now)
    : groups_(ledger.pool()), unbooked_{QuotaProfile(ledger.quota())}, booked_(unbooked_) {
  update(ledger, now);
}

void Profile::update(const PoolLedger& ledger, Instant now) {
  now_ = now;
  groups_.update(ledger, now);
  unbooked_.of_group.resize(groups_.all().size());
  unbooked_.quota = QuotaProfile(ledger.quota());
  if (!ledger.quota().limits.empty()) {
    for (const auto& [id, taken] : ledger.commitments())
      unbooked_.quota.take(taken.quota_use(), now, likely_end(taken, now));
  }
  booked_ = unbooked_;
}

std::vector<Profile::Gap> Profile::unsearched_gaps(const Booked& booked) const {
  const FreeStep unknown{Instant::min(), {}};
  std::vector<Gap> gaps;
  gaps.reserve(groups_.all().size() + booked.nodes.size());
  for (std::size_t number = 0; const auto& group : groups_.all()) {
    const auto count = static_cast<std::uint32_t>(group.nodes.size()) - booked.of_group[number++];
    if (count > 0) gaps.push_back({.start = unknown, .steps = &group.steps, .group = &group, .count = count});
  }
  for (const auto& [node, steps] : booked.nodes) gaps.push_back({.start = unknown, .steps = &steps, .node = node});
  return gaps;
}

// Sorts the gaps by start, then fullest first. Returns the start of the gap at which `nodes` nodes have been gathered.
FreeStep Profile::last_needed(std::vector<Gap>& gaps, std::uint32_t nodes) {
  const auto enough = gaps.begin() + std::min<std::ptrdiff_t>(nodes, std::ssize(gaps));
  std::partial_sort(gaps.begin(), enough, gaps.end(), [](const Gap& a, const Gap& b) { return a.start < b.start; });
  auto last = gaps.begin();
  while (last->count < nodes) nodes -= last++->count;
  return last->start;
}

// Returns `count` nodes: all whose gap sorts before `last`, and the lowest-numbered of those that tie with `last`.
std::vector<std::uint32_t> Profile::nodes_up_to(const FreeStep& last, const std::vector<Gap>& gaps,
                                                const Booked& booked, std::uint32_t count) {
  std::vector<std::uint32_t> taken, tied;
  for (const auto& gap : gaps) {
    if (last < gap.start) continue;
    auto& list = gap.start == last ? tied : taken;
    if (gap.group == nullptr) {
      list.push_back(gap.node);
      continue;
    }
    const auto size = list.size() + std::min(count, gap.count);
    for (auto node = gap.group->nodes.begin(); list.size() < size; ++node) {
      if (!booked.nodes.contains(*node)) list.push_back(*node);
    }
  }
  const auto end = tied.begin() + (count - std::ssize(taken));
  std::nth_element(tied.begin(), end, tied.end());
  taken.insert(taken.end(), tied.begin(), end);
  return taken;
}

// Each round moves to the time by which enough nodes have had a gap. It ends when all those gaps begin at that time.
Booking Profile::earliest_on_nodes(const Booked& booked, const Shape& shape, Duration length, Instant from) const {
  if (shape.nodes == 0 || shape.nodes > groups_.node_count()) return {};
  auto gaps = unsearched_gaps(booked);
  FreeStep last{std::max(from, now_), {}};
  auto latest = end_of_time;  // the earliest time at which one group alone has enough nodes
  do {
    for (auto& gap : gaps) {
      if (gap.start.at < last.at) gap.start = first_gap(*gap.steps, shape.per_node, length, last.at, latest);
      if (gap.count >= shape.nodes) latest = std::min(latest, gap.start.at);
    }
    last = last_needed(gaps, shape.nodes);
    if (last.at >= end_of_time) return {};
  } while (gaps.front().start.at != last.at);
  return {last.at, length, shape.per_node, nodes_up_to(last, gaps, booked, shape.nodes)};
}

Booking Profile::earliest(const Booked& booked, const Shape& shape, Duration length, Instant from) const {
  while (from < end_of_time) {
    auto booking = earliest_on_nodes(booked, shape, length, from);
    from = booked.quota.earliest(PoolUse::of(shape), length, booking.start);
    if (from == booking.start) return booking;
  }
  return {};
}

Booking Profile::earliest_beside(const std::vector<const Booking*>& bookings, const Shape& shape, Duration length,
                                 Instant from) const {
  auto booked = unbooked_;
  for (const auto* booking : bookings) reserve(booked, *booking);
  return earliest(booked, shape, length, from);
}

void Profile::reserve(Booked& booked, const Booking& booking) const {
  const auto end = end_after(booking.start, booking.length);
  booked.quota.take(PoolUse::of(booking.nodes.size(), booking.per_node), booking.start, end);
  for (const auto node : booking.nodes) {
    const auto group = groups_.group_of(node);
    const auto [steps, is_first] = booked.nodes.try_emplace(node, groups_.all()[group].steps);
    if (is_first) ++booked.of_group[group];
    take_between(steps->second, booking.per_node, booking.start, end);
  }
}

}  // namespace hansa

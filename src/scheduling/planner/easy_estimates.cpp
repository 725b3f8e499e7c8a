// The looking-ahead side of EasyPlanner: estimates and the digest.
#include <algorithm>
#include <limits>

#include "src/scheduling/planner/easy_planner.hpp"

namespace hansa {
namespace {

std::uint32_t seconds_until(Instant at, Instant now) {
  const auto wait = std::chrono::ceil<std::chrono::seconds>(std::max(at - now, Duration{0})).count();
  return static_cast<std::uint32_t>(std::min<std::int64_t>(wait, std::numeric_limits<std::uint32_t>::max()));
}

// So many units of a pool, on as few nodes as they need, with a fair part of the other resources of a node left alone.
Shape shape_of_units(const Pool& pool, std::uint64_t units) {
  const auto per_node = std::max<std::uint64_t>(1, pool.units_per_node());
  const auto nodes = (units + per_node - 1) / per_node;
  const auto share = static_cast<std::uint32_t>((units + nodes - 1) / nodes);
  return {static_cast<std::uint32_t>(nodes),
          pool.has_accelerators() ? NodeResources{.accelerators = share} : NodeResources{.cores = share}};
}

std::uint64_t units_of(const Pool& pool, const Shape& shape) {
  const auto share =
      std::max<std::uint64_t>(1, pool.has_accelerators() ? shape.per_node.accelerators : shape.per_node.cores);
  return std::uint64_t{shape.nodes} * pool.units_per_node() / std::max<std::uint64_t>(1, pool.units_per_node() / share);
}

}  // namespace

// Built again after a change, but no more often than its cost allows.
const Timetable& EasyPlanner::timetable(Instant now) {
  constexpr auto credit = std::chrono::milliseconds(20);
  if (std::exchange(timetable_void_, false) || (timetable_stale_ && timetables_paid_at_ <= now + credit)) {
    const auto with_closed = closed_.empty() ? std::vector<PoolLedger>() : ledgers_until(now);
    auto former = std::move(timetable_);
    timetable_.emplace(closed_.empty() ? ledgers_ : with_closed, line_, options_, now, std::move(former));
    const auto cost = static_cast<std::int64_t>(timetable_->steps() * 1'000'000 / options_.timetable_steps_per_second);
    timetables_paid_at_ = std::max(timetables_paid_at_, now) + Duration{cost};
    timetable_stale_ = false;
  }
  return *timetable_;
}

std::optional<EasyPlanner::Option> EasyPlanner::option_now(const GroupKey& key, Instant end, Instant now,
                                                           std::optional<Instant> expected_end) {
  refresh_reservations(now);
  for (const auto& choice : key.choices) {
    if (auto option = place(choice, end, expected_end)) return option;
  }
  return std::nullopt;
}

std::optional<Estimate> EasyPlanner::estimate(const JobRequest& request, Instant now, const PoolNames& only,
                                              std::uint32_t load_percent, ShareId owner) {
  expire(now);
  auto key = key_of(request.resources, only);
  if (key.choices.empty()) return std::nullopt;
  const auto expected_run = run_times_.expected(request);
  const auto order =
      would_get_turn(key, owner, now) ? in_rank(Rank::turn, now) : place_for(key, expected_run, load_percent, now, now);
  const auto& last = last_estimate_;
  if (last && last->now == now && last->changes == changes_ && last->key == key && last->expected_run == expected_run &&
      last->estimate.order == order)
    return last->estimate;
  auto estimated = estimate(key, expected_run, order, now);
  // Nobody knows when a faulty card will return.
  const auto is_down = [](const auto& each) { return each.second.is_down; };
  if (estimated.start >= end_of_time && std::ranges::any_of(foreign_, is_down)) return std::nullopt;
  last_estimate_ = KnownEstimate{std::move(key), expected_run, now, changes_, estimated};
  return estimated;
}

Estimate EasyPlanner::estimate(const GroupKey& key, Duration expected_run, Instant order, Instant now) {
  if (const auto option = option_now(key, now + key.limit, now)) {
    const auto choice =
        std::find_if(key.choices.begin(), key.choices.end(), [&](const Choice& c) { return c.pool == option->pool; });
    return {.start = now,
            .pool = pool_facts_[option->pool].name,
            .shape = choice->shape,
            .order = order,
            .gap_units = ledgers_[option->pool].gap_for(option->allocation),
            .has_large_runs = now < states_[option->pool].has_large_runs_until};
  }
  auto later = estimate_later(key, expected_run, order, now);
  later.start = corrected(later.start, now);
  return later;
}

Estimate EasyPlanner::estimate_later(const GroupKey& key, Duration expected_run, Instant order, Instant now) {
  const auto& table = timetable(now);
  Estimate best{.start = Instant::max()};
  for (const auto& choice : key.choices) {
    const auto start = start_on_open(
        choice, key.limit, std::max(now + options_.soonest, table.start_behind(order, choice, expected_run, line_)));
    if (start < best.start || best.pool.empty()) best = {start, pool_facts_[choice.pool].name, choice.shape, order};
  }
  return best;
}

std::optional<Instant> EasyPlanner::expected_start(const RunKey& run, Instant now) {
  expire(now);
  const auto* waiting = line_.find(run);
  if (waiting == nullptr) return std::nullopt;
  if (const auto claim = claims_.find(run); claim != claims_.end())
    return std::max(now + options_.soonest, claim->second.start);
  if (waiting->has_hold) return now;
  const auto start = corrected(timetable(now).start_of({run, *waiting}, line_), now);
  if (closed_.empty()) return start;
  auto first = end_of_time;
  for (const auto& choice : waiting->group->key->choices)
    first = std::min(first, start_on_open(choice, waiting->group->key->limit, start));
  return first;
}

std::optional<Instant> EasyPlanner::wait_of(std::size_t pool, const Shape& shape, Instant now) {
  const Choice choice{static_cast<std::uint32_t>(pool), shape, units_of(pool_facts_[pool], shape)};
  if (!pool_facts_[pool].per_node.covers(shape.per_node) || shape.nodes > pool_facts_[pool].nodes) return std::nullopt;
  // A digest is made twice a second, so nodes are chosen only where a reservation may be in the way.
  if (ledgers_[pool].has_room(shape) &&
      ((!states_[pool].has_head && closed_.empty()) || place(choice, now + options_.typical_limit)))
    return now;
  const auto& ends = ledgers_[pool].by_end();
  const bool waits_for_all =
      closed_.empty() && line_.size() == 0 && choice.units == pool_facts_[pool].units() && !ends.empty();
  const auto start =
      waits_for_all ? ends.rbegin()->first : timetable(now).start_behind(now, choice, options_.typical_limit, line_);
  return std::max({now + options_.soonest, start, ledgers_[pool].quota_allows_from(shape)});
}

PoolDigest EasyPlanner::digest_of(std::size_t pool, Instant now) {
  const auto& facts = pool_facts_[pool];
  const auto with_closed = has_closed_nodes(facts.name) ? std::optional(ledger_until(pool, now)) : std::nullopt;
  const auto& ledger = with_closed ? *with_closed : ledgers_[pool];
  const auto largest = ledger.largest_free();
  PoolDigest digest{.pool = facts.name,
                    .units_free = ledger.units_free(),
                    .largest_nodes = ledger.nodes_wholly_free(),
                    .largest_units_on_node = facts.has_accelerators() ? largest.accelerators : largest.cores,
                    .queued_unit_seconds = line_.queued_unit_seconds(pool)};
  const auto wait = [&](std::uint64_t units) {
    return seconds_until(
        wait_of(pool, shape_of_units(facts, std::max<std::uint64_t>(1, units)), now).value_or(end_of_time), now);
  };
  digest.lent = lent_units(pool, now);
  digest.counts = counts_of(pool, now);
  digest.wait_small_s = wait(1);
  digest.wait_middle_s = wait(facts.units() / 4);
  digest.wait_large_s = wait(facts.units());
  // What is free may be gathered for the head of the line.
  const Choice one{static_cast<std::uint32_t>(pool), shape_of_units(facts, 1), 1};
  if (const auto needed_at = reserved_start(pool); needed_at && digest.units_free > 0 && !place(one, end_of_time))
    digest.free_for_s = std::max(1u, seconds_until(std::max(*needed_at, now), now));
  return digest;
}

bool EasyPlanner::is_full() const {
  return std::ranges::all_of(ledgers_, [](const PoolLedger& ledger) { return ledger.largest_free().cores == 0; });
}

std::vector<PoolDigest> EasyPlanner::digest(Instant now) {
  expire(now);
  refresh_reservations(now);
  std::vector<PoolDigest> digests;
  for (std::size_t pool = 0; pool < pool_facts_.size(); ++pool) digests.push_back(digest_of(pool, now));
  return digests;
}

}  // namespace hansa

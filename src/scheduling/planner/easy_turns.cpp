// Fair shares in EasyPlanner's line.
//
// Problem: usage changes all the time, and sorting 100,000 runs by it would undo the order by length and cost a pass
// over all of them. Idea: the line stays as it is, but one run in each pool may have the turn, and stands at the front.
// It is the first run of the owner who has clearly used less than the owner of the line's head. When it starts, the
// turn is given again. So owners who have used about the same keep the order by length.
//
// The bound on waits comes first: a turn passes runs at their bound only while the timetable shows that all bounds
// hold. Once wrong estimates have broken a bound, turns share the small part of the time in which brief runs may pass.
#include <algorithm>

#include "src/scheduling/planner/easy_planner.hpp"

namespace hansa {
namespace {

// Each start and end looks for a lighter owner. With more waiting owners than this, they are compared in rotation.
constexpr std::size_t owners_compared_max = 128;

// Whether `rival` queues many far longer runs. It is skipped: usage lags hours behind them, so it would win each turn.
bool is_longer_burst(const Group::Line& rival, Duration first_run, std::size_t first_count) {
  const auto run = rival.begin()->run->second.terms.expected_run;
  return rival.size() > 1 && run > first_run + std::chrono::hours(1) &&
         seconds(run) * static_cast<double>(rival.size()) > seconds(first_run) * static_cast<double>(first_count);
}

}  // namespace

const WaitingRun* EasyPlanner::first_ready(std::size_t pool) const {
  const auto& fronts = line_.fronts(pool, true);
  return fronts.empty() ? nullptr : fronts.begin()->group->ready.begin()->run;
}

const WaitingRun* EasyPlanner::holder_of_turn(std::size_t pool) const {
  const auto& turn = states_[pool].turn;
  return turn ? line_.entry_of(turn->run) : nullptr;
}

EasyPlanner::Turn* EasyPlanner::turn_of(const RunKey& run) {
  for (auto& state : states_) {
    if (state.turn && state.turn->run == run) return &*state.turn;
  }
  return nullptr;
}

bool EasyPlanner::would_get_turn(const GroupKey& key, ShareId owner, Instant now) const {
  const auto pool = key.choices.front().pool;
  if (shares_ == nullptr || line_.by_owner(pool).contains(owner)) return false;
  const auto* holder = holder_of_turn(pool);
  const auto* first = holder != nullptr ? holder : first_ready(pool);
  return first != nullptr && shares_->goes_before(owner, first->second.terms.owner, now);
}

// Returns true if the turn has passed to another run.
bool EasyPlanner::give_turn(std::size_t pool, Instant now) {
  const auto* holder = holder_of_turn(pool);
  const auto* first = holder != nullptr ? holder : first_ready(pool);
  if (first == nullptr) return false;
  std::vector<Queued> rivals;
  const auto& lines = line_.by_owner(pool);
  const auto of_first = lines.find(first->second.terms.owner);
  const auto first_count = of_first == lines.end() ? 1 : of_first->second.size();
  auto next = lines.upper_bound(states_[pool].last_compared);
  for (auto left = std::min(lines.size(), owners_compared_max); left > 0; --left) {
    if (next == lines.end()) next = lines.begin();
    const auto& [owner, line] = *next++;
    states_[pool].last_compared = owner;
    if (is_longer_burst(line, first->second.terms.expected_run, first_count)) continue;
    if (shares_->goes_before(owner, first->second.terms.owner, now)) rivals.push_back(*line.begin());
  }
  if (rivals.empty()) return false;
  std::sort(rivals.begin(), rivals.end());
  const auto* best = rivals.front().run;
  for (const auto& rival : rivals) {
    if (shares_->goes_before(rival.run->second.terms.owner, best->second.terms.owner, now)) best = rival.run;
  }
  const Turn turn{.run = best->first, .own_order = best->second.place.order};
  const auto order = std::min(turn.own_order, in_rank(Rank::turn, best->second.terms.since));
  end_turn(pool);
  states_[pool].turn = turn;
  move_in_line(turn.run, order);
  return true;
}

void EasyPlanner::end_turn(std::size_t pool) {
  const auto turn = std::exchange(states_[pool].turn, std::nullopt);
  if (turn && line_.find(turn->run) != nullptr) move_in_line(turn->run, turn->own_order);
}

// Puts the run that has the turn ahead of the runs at their latest start, or behind them if it would make one late.
void EasyPlanner::review_turn(std::size_t pool, Instant now) {
  auto& turn = states_[pool].turn;
  const auto* holder = holder_of_turn(pool);
  if (!turn || holder == nullptr || turn->is_paid) return;
  const auto terms = holder->second.terms;
  const auto bounds_hold = [&] { return !timetable(now).misses_a_bound() && !timetable_stale_; };
  if (rank_of(holder->second.place.order, terms.since) != Rank::turn_first) {
    const auto* first = first_ready(pool);
    if (first == holder) return;
    turn->is_paid = first->second.terms.bound < now && has_overtaking_budget(now);
    if (!turn->is_paid && !bounds_hold()) return;
    if (turn->is_paid) pay_for_passing(holder->second.group->key->choices.front(), terms.expected_run, now);
    move_in_line(turn->run, in_rank(Rank::turn_first, terms.since));
  }
  if (!turn->is_paid && !bounds_hold())
    move_in_line(turn->run, std::min(turn->own_order, in_rank(Rank::turn, terms.since)));
}

void EasyPlanner::move_in_line(const RunKey& run, Instant order) {
  line_.move(run, order);
  changed();
  ++changes_;
}

std::optional<RunKey> EasyPlanner::first_in_line(Instant now, const std::function<bool(const RunKey&)>& is_wanted) {
  order_line(now);
  const Queued* first = nullptr;
  for (std::size_t pool = 0; pool < states_.size(); ++pool) {
    for (const auto& front : line_.fronts(pool, true)) {
      const auto& queued = *front.group->ready.begin();
      if (first != nullptr && !(queued < *first)) break;
      if (is_wanted(queued.run->first)) first = &queued;
    }
  }
  return first != nullptr ? std::optional(first->run->first) : std::nullopt;
}

}  // namespace hansa

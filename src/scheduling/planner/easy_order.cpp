// The order of EasyPlanner's queue (its "line").
//
// With short_first, a run is ordered as if it had arrived later by its expected run time. That alone lets a burst of
// short runs delay a long one for ever. So each run has a latest start, its "bound". The run goes to the front as soon
// as the timetable shows that it would miss its bound.
//
// The timetable knows nothing of future runs that will overtake. Once a site has had a late start or a varied queue,
// its promised starts leave room for such runs, and are protected like a bound.
//
// In a long burst of jobs, all move to the front to keep their promised starts, and a one-minute run would wait for
// hours. So brief runs may pass them, for a small share of the pool's time. They never pass a run at its bound.
//
// A burst also fills other sites' queues, and delays those sites' own jobs. So a small run of an origin with a low load
// passes the burst if it would otherwise wait for seven minutes or more. rank.hpp has all ranks.
#include <algorithm>
#include <utility>

#include "src/scheduling/planner/easy_planner.hpp"

namespace hansa {
namespace {

using std::chrono::hours;
using std::chrono::minutes;

constexpr std::size_t varied_line = 8;  // a queue with this many different requests counts as varied
// The most credit that a run gets for waiting elsewhere. It is limited because another site reports that time.
constexpr Duration waited_max = hours(12);

// Returns a run's latest start: 1.5 times the wait that it would have at the end of the queue, plus 55 minutes.
Instant latest_start(Instant now, Instant at_end_of_line) {
  const auto wait = std::clamp(at_end_of_line - now, Duration{0}, rank_step / 2);
  return now + wait + wait / 2 + minutes(55);
}

bool is_large(const Choice& choice, const std::vector<Pool>& pools) {
  return choice.units >= pools[choice.pool].units_per_node();
}

}  // namespace

// Returns the arrival time by which a run is ordered. Time waited elsewhere, and a large size, move it earlier.
Instant EasyPlanner::arrival_of(const QueueEntry& entry, const GroupKey& key) const {
  const auto since = entry.queued_at - std::clamp(entry.waited, Duration{0}, waited_max);
  if (options_.gang_credit <= Duration{0} || key.choices.empty()) return since;
  const auto& choice = key.choices.front();
  const auto share = static_cast<double>(choice.units) /
                     static_cast<double>(std::max<std::uint64_t>(1, pool_facts_[choice.pool].units()));
  return since - std::chrono::duration_cast<Duration>(options_.gang_credit * std::min(1.0, share));
}

// Whether a run may pass a burst: its origin's jobs ask for at most 200 % of the origin's own capacity. Large and long
// runs never qualify, because they would take the nodes that multi-node runs wait for.
bool EasyPlanner::is_within_share(const GroupKey& key, Duration expected_run, std::uint32_t load_percent) const {
  return load_percent > 0 && load_percent <= 200 && expected_run <= hours(1) && !is_large(key.choices[0], pool_facts_);
}

bool EasyPlanner::would_start_at_once(const GroupKey& key) const {
  return line_.size() == 0 && ledgers_[key.choices[0].pool].place(key.choices[0].shape);
}

Instant EasyPlanner::place_for(const GroupKey& key, Duration expected_run, std::uint32_t load_percent, Instant since,
                               Instant now) {
  if (!options_.short_first || key.choices.empty()) return since;
  const bool is_brief = expected_run <= brief_run_max && key.choices[0].shape.nodes == 1;
  if (is_brief && line_.size() > 0 && has_overtaking_budget(now)) return in_rank(Rank::brief, since);
  const auto order = since + std::min<Duration>(expected_run, hours(6));
  const bool passes = is_within_share(key, expected_run, load_percent) && !would_start_at_once(key) &&
                      estimate_later(key, expected_run, order, now).start >= since + minutes(7);
  return passes ? in_rank(Rank::within_share, order) : order;
}

// Whether another run may jump the queue. Such runs get a twentieth of the pool's time, in bursts of up to a minute.
bool EasyPlanner::has_overtaking_budget(Instant now) const {
  return brief_runs_paid_at_ <= now + minutes(20);
}

void EasyPlanner::pay_for_passing(const Choice& choice, Duration expected_run, Instant now) {
  const auto all = std::max<std::uint64_t>(1, pool_facts_[choice.pool].units());
  const auto share = static_cast<double>(choice.units) / static_cast<double>(all);
  brief_runs_paid_at_ = std::max(brief_runs_paid_at_, now) + std::chrono::ceil<Duration>(20 * share * expected_run);
}

void EasyPlanner::join_line(const QueueEntry& entry, const GroupKey& key) {
  const auto since = arrival_of(entry, key);
  if (const auto* known = line_.find(entry.run); known != nullptr && known->terms.since == since)
    return line_.put(entry.run, key, known->place.order, entry.ready, WaitingTerms(known->terms));
  const auto now = entry.queued_at;
  for (const auto& choice : key.choices) {
    auto& until = states_[choice.pool].has_large_runs_until;
    if (is_large(choice, pool_facts_)) until = std::max(until, now + hours(24));
  }
  WaitingTerms terms{.since = since, .expected_run = run_times_.expected(*entry.request), .owner = entry.owner};
  auto order = place_for(key, terms.expected_run, entry.load_percent, since, now);
  if (options_.short_first && !key.choices.empty()) {
    if (line_.fronts(key.choices[0].pool, true).size() >= varied_line) slack_ = std::max(slack_, 1.0);
    order = behind_its_like(entry, key, since, order);
    const bool has_room = held_runs_.contains(entry.run) || would_start_at_once(key);
    if (rank_of(order, since) == Rank::brief && !has_room) pay_for_passing(key.choices[0], terms.expected_run, now);
    const bool within_share = is_within_share(key, terms.expected_run, entry.load_percent);
    if (within_share || is_large(key.choices[0], pool_facts_)) terms.rank_for_promise = Rank::promised_first;
    terms.bound = latest_start(now, has_room ? now : estimate_later(key, terms.expected_run, end_of_time, now).start);
    if (!has_room && line_.size() < options_.timetable_depth)
      terms.promised = corrected(estimate_later(key, terms.expected_run, order, now).start, now);
    const bool is_defended = slack_ > 0 || (within_share && rank_of(order, since) == Rank::ordinary);
    terms.latest = is_defended ? std::min(terms.bound, std::max(terms.promised, now + minutes(1))) : terms.bound;
  } else if (shares_ != nullptr && entry.owner != 0 && !key.choices.empty()) {
    terms.latest = terms.bound = latest_start(now, estimate_later(key, terms.expected_run, end_of_time, now).start);
  }
  line_.put(entry.run, key, order, entry.ready, terms);
}

// Equal jobs of a user keep their order, even if their expected run time has changed between their submissions.
Instant EasyPlanner::behind_its_like(const QueueEntry& entry, const GroupKey& key, Instant since, Instant order) {
  if (line_.size() == 0 || last_of_kind_.size() >= RunTimes::kinds_max) last_of_kind_.clear();
  const auto* last = line_.find(std::exchange(last_of_kind_[RunTimes::kind_of(*entry.request)], entry.run));
  return last != nullptr && *last->group->key == key && last->terms.since <= since ? std::max(order, last->place.order)
                                                                                   : order;
}

void EasyPlanner::order_line(Instant now) {
  bool has_new_turn = false;
  for (std::size_t pool = 0; shares_ != nullptr && pool < states_.size(); ++pool) {
    if (holder_of_turn(pool) == nullptr) states_[pool].turn.reset();
    has_new_turn = give_turn(pool, now) || has_new_turn;
  }
  // Finding late runs is costly in a long queue, so do it only after an arrival or a new turn, or every 5 minutes.
  if (has_new_turn) watched_.first = 0;
  if (line_.size() > 16 && watched_.first == line_.arrivals() && now < watched_.second + minutes(5)) return;
  protect_late_runs(now);
  for (std::size_t pool = 0; pool < states_.size(); ++pool) review_turn(pool, now);
}

// Moves the runs that would be late to the front. That may make others late, so it takes up to four rounds.
void EasyPlanner::protect_late_runs(Instant now) {
  for (int round = 0; round < 4 && line_.size() > 1 && !line_.by_latest().empty(); ++round) {
    const auto& table = timetable(now);
    if (timetable_stale_) return;
    watched_ = {line_.arrivals(), now};
    std::vector<WaitingRun> late;
    std::size_t seen = 0;
    for (const auto* run : line_.by_latest()) {
      const auto latest = run->second.terms.latest;
      if (latest >= table.horizon() || ++seen > 2 * options_.timetable_depth) break;
      if (table.start_of(*run, line_) > latest) late.push_back(*run);
    }
    if (late.empty()) return;
    for (auto& [run, waiting] : late) {
      auto& terms = waiting.terms;
      const auto place = std::min(waiting.place.order, terms.order_if_late());
      if (auto* turn = turn_of(run)) turn->own_order = std::min(turn->own_order, terms.order_if_late());
      terms.latest = terms.latest < terms.bound ? terms.bound : end_of_time;
      line_.put(run, GroupKey(*waiting.group->key), place, waiting.ready, terms);
    }
    changed();
  }
}

// Gives a large run behind the queue's head a reservation too, for its latest start. Else small runs would take each
// node that it waits for.
void EasyPlanner::reserve_behind_head(const Group& group) {
  constexpr std::size_t followers_max = 8;
  if (!options_.short_first) return;
  const auto& terms = group.ready.begin()->run->second.terms;
  const bool is_protected = rank_of(group.ready.begin()->place().order, terms.since) > Rank::within_share;
  for (const auto& choice : group.key->choices) {
    auto& state = states_[choice.pool];
    if (!is_large(choice, pool_facts_) || !state.open || !state.has_head ||
        waits_for_closed(choice, group.key->limit) || state.followers.size() >= followers_max)
      continue;
    return state.followers.add(ledgers_[choice.pool], state.known->reservation, {state.known->shape, state.head_run},
                               {choice.shape, terms.expected_run}, is_protected ? Instant::min() : terms.latest);
  }
}

// Moves a run from the queue to the running ones, and tunes slack_, the margin in promised starts, so 1 in 20 is late.
void EasyPlanner::leave_line(const RunKey& run, const Under& under, Instant now) {
  const auto terms = line_.find(run)->terms;
  line_.erase(run);
  running_[run] = under;
  timetable_stale_ = true;
  ledgers_[under.pool].expect_end(under.id, end_after(now, terms.expected_run), options_.short_first);
  if (terms.promised >= end_of_time || now < terms.since + minutes(1)) return;
  const bool is_late = now > terms.promised + minutes(1);
  if (is_late || slack_ > 0) slack_ = std::clamp(slack_ + (is_late ? 0.19 : -0.01), 1.0, 4.0);
}

Instant EasyPlanner::corrected(Instant start, Instant now) const {
  if (start <= now || start - now > rank_step) return std::max(start, now);
  const auto wait = start - now;
  const auto room = wait / 2 + std::min<Duration>(3 * wait, minutes(30));
  return start + std::chrono::duration_cast<Duration>(room * slack_);
}

QueueFacts EasyPlanner::facts_of(const RunKey& run) const {
  const auto* waiting = line_.find(run);
  if (waiting == nullptr) return {};
  if (const auto claim = claims_.find(run); claim != claims_.end() && claim->second.is_noticed)
    return {.reclaims = true};
  const auto& terms = waiting->terms;
  const auto rank = rank_of(waiting->place.order, terms.since);
  const bool has_turn = rank == Rank::turn || rank == Rank::turn_first;
  const bool is_protected = rank != Rank::ordinary && rank != Rank::within_share && !has_turn;
  const auto& choices = waiting->group->key->choices;
  const auto* holder = choices.empty() ? nullptr : holder_of_turn(choices.front().pool);
  const auto yield = waiting->place.order - in_rank(rank, terms.since);
  return {.expected_run = terms.expected_run,
          .yields_for = is_protected ? Duration{0} : std::max(yield, Duration{0}),
          .is_protected = is_protected,
          .by_history = run_times_.has_learned(),
          .within_share = rank == Rank::within_share,
          .has_turn = has_turn,
          .gives_way =
              holder != nullptr && holder->second.terms.owner != terms.owner && holder->second.place < waiting->place};
}

}  // namespace hansa

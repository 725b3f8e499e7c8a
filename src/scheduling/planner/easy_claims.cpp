// EasyPlanner: preempts lent runs, the victims, for runs that wait.
//
// Problem: victims end at different times, and other runs would take the room that each one leaves. Idea: a waiting run
// claims its nodes at once, with a commitment on top of the victims'. Whatever they free is then taken already, and a
// second claim sees what the first one needs. The run is skipped in the queue until it fits.
//
// Notices go out when all victims have had their least run. The claim is worked out again at that moment, so no run
// leaves for a job that has gone or no longer needs it.
#include <algorithm>
#include <utility>

#include "src/scheduling/planner/claim_rules.hpp"
#include "src/scheduling/planner/easy_planner.hpp"

namespace hansa {
namespace {

// A claim is redone this long after its run was due: victims take a moment to stop, or their nodes go to others.
constexpr Duration claim_checked_every = std::chrono::seconds(10);

// Returns how much sooner a guest must start to justify preempting lent runs. A victim loses time for its notice, two
// file transfers and queueing again. The figure grows with the victims' nodes, since a wide run is hard to start again.
Duration least_gain_of_guest(const Vacancy& vacancy) {
  const auto ratio = std::clamp<std::size_t>(vacancy.victim_nodes / vacancy.allocation.nodes.size(), 1, 1'000);
  return std::max<Duration>(std::chrono::minutes(1), 5 * vacancy.notice * static_cast<std::int64_t>(ratio));
}

bool is_worth_it(const Vacancy& vacancy, Tenure tenure, Instant otherwise) {
  const bool needs_gain = tenure == Tenure::guest && !vacancy.victims.empty();
  return vacancy.start + (needs_gain ? least_gain_of_guest(vacancy) : Duration{0}) < otherwise;
}

// Returns the time at which the pool has room for the shape if every running job uses its whole time limit.
Instant surely_fits_at(PoolLedger ledger, const Shape& shape) {
  ledger.extend_overdue(end_of_time);
  return when_fits(ledger, shape);
}

}  // namespace

void EasyPlanner::put_loan(const RunKey& run, const LentRun& loan) {
  if (std::exchange(lending_.loans[run], loan) != loan) starts_due_ = true;
}

void EasyPlanner::set_closed(std::vector<std::pair<Instant, Instant>> times) {
  lending_.closed = std::move(times);
  while (!claims_.empty()) drop_claim(claims_.begin()->first);
}

void EasyPlanner::set_owners_waiting(std::vector<LoadReported::OwnerWaits> waits) {
  if (waits == lending_.outside) return;
  for (const auto& former : std::exchange(lending_.outside, std::move(waits))) {
    if (std::ranges::count(lending_.outside, former) == 0) drop_claim(former.key);
  }
  starts_due_ = true;
}

// --- Finding room ---------------------------------------------------------------------------------------------------

std::vector<Borrower> EasyPlanner::borrowers_for(std::size_t pool, Tenure tenure, Duration limit) const {
  std::vector<Borrower> found;
  for (const auto& [run, loan] : lending_.loans) {
    const auto under = tenure == Tenure::owner || limit <= loan.yields_to ? running_.find(run) : running_.end();
    if (under != running_.end() && under->second.pool == pool)
      found.push_back({run, &ledgers_[pool].commitment(under->second.id).allocation, loan});
  }
  if (found.empty() || tenure != Tenure::owner || !claim_rule(ClaimRule::holds_give_way)) return found;
  // Units held for a lent run that has not started count too: it loses no work, and needs no notice.
  for (const auto& [bid, held] : holds_) {
    if (held.is_lent && held.under.pool == pool)
      found.push_back(
          {{}, &ledgers_[pool].commitment(held.under.id).allocation, {.ends_at = now_, .is_leaving = true}});
  }
  return found;
}

std::vector<bool> EasyPlanner::nodes_open_to(const GroupKey& key, const Choice& choice, Instant now) const {
  std::vector<bool> open(ledgers_[choice.pool].node_count(), true);
  if (closed_.empty()) return open;
  auto latest = now;
  for (const auto& [run, loan] : lending_.loans)
    latest = std::max(latest, std::max(now, loan.reclaimable_at) + loan.notice);
  for (const auto& [node, until] : closed_before(choice.pool, end_after(latest + claim_checked_every, key.limit)))
    open[node] = false;
  return open;
}

// Finds room by preempting, without delaying the reservation of the queue's head. There are two exceptions: any run may
// delay a head that would run on lent nodes, and an owner's run that must preempt may delay a guest.
std::optional<Vacancy> EasyPlanner::vacancy_in(const GroupKey& key, const Choice& choice, Instant now) {
  const auto borrowers = borrowers_for(choice.pool, key.tenure, key.limit);
  if (borrowers.empty()) return std::nullopt;
  refresh_reservations(now);
  auto open = nodes_open_to(key, choice, now);
  auto found = find_vacancy(ledgers_[choice.pool], choice.shape, open, borrowers, now);
  const auto& state = states_[choice.pool];
  if (!found || !state.has_head) return found;
  const auto& head = *line_.find(state.head)->group->key;
  if (&head == &key || head.tenure == Tenure::lent) return found;
  const bool outranks = key.tenure == Tenure::owner && head.tenure == Tenure::guest && found->start > now;
  if (!outranks && end_after(found->start, key.limit) > state.reservation()->start) {
    for (const auto node : state.reservation()->nodes) open[node] = false;
    found = find_vacancy(ledgers_[choice.pool], choice.shape, open, borrowers, now);
  }
  return found && found->start > now ? found : std::nullopt;
}

std::optional<Vacancy> EasyPlanner::vacancy_for(const GroupKey& key, Instant now) {
  std::optional<Vacancy> best;
  for (const auto& choice : key.choices) {
    auto found = vacancy_in(key, choice, now);
    const auto is_reached = [&](const auto& time) {
      return found->start < time.second && end_after(found->start, key.limit) > time.first;
    };
    if (!found || std::ranges::any_of(lending_.closed, is_reached)) continue;
    if (!best || found->start < best->start) best = std::move(found);
  }
  return best;
}

std::optional<Instant> EasyPlanner::start_by_reclaiming(const JobRequest& request, Tenure tenure,
                                                        const std::string& pool, Instant otherwise, Instant now) {
  auto key = key_of(request.resources, {pool});
  key.tenure = tenure;
  const auto found = tenure == Tenure::lent ? std::nullopt : vacancy_for(key, now);
  if (!found || !is_worth_it(*found, tenure, otherwise)) return std::nullopt;
  return std::max(found->start, now + options_.soonest);
}

LentUnits EasyPlanner::lent_units(std::size_t pool, Instant now) const {
  const auto whole_seconds = [](Duration time) { return static_cast<std::uint32_t>(time / std::chrono::seconds(1)); };
  LentUnits lent;
  for (const auto& [run, allocation, loan] : borrowers_for(pool, Tenure::owner, {})) {
    if (loan.is_leaving || loan.reclaimable_at > now) continue;
    lent.units += allocation->nodes.size() * Shape{1, allocation->per_node}.units(pool_facts_[pool]);
    lent.notice_s = std::max(lent.notice_s, whole_seconds(loan.notice));
    lent.yields_to_s = std::max(lent.yields_to_s, whole_seconds(loan.yields_to));
  }
  return lent;
}

// --- Making claims --------------------------------------------------------------------------------------------------

// Returns true if it has made new claims.
bool EasyPlanner::make_claims(Instant now) {
  if (lending_.loans.empty()) return false;
  const auto before = claims_.size();
  for (const auto tenure : {Tenure::owner, Tenure::guest}) {
    for (std::size_t pool = 0; pool < states_.size(); ++pool) claim_along_line(pool, tenure, now);
  }
  return claims_.size() > before;
}

// Claims nodes for a job that waits in the batch system's own queue, even free ones, so that later claims skip them.
void EasyPlanner::claim_for_outside(const LoadReported::OwnerWaits& waits, Instant now) {
  const auto pool = pool_index(waits.pool);
  if (pool >= ledgers_.size() || waits.shape.nodes == 0 || claims_.contains(waits.key)) return;
  const GroupKey key{.choices = {{static_cast<std::uint32_t>(pool), waits.shape}}, .limit = options_.typical_limit};
  auto open = nodes_open_to(key, key.choices[0], now);
  const std::set named(waits.nodes.begin(), waits.nodes.end());
  for (std::uint32_t node = 0; !named.empty() && node < open.size(); ++node)
    open[node] = open[node] && named.contains(node);
  auto unlimited = ledgers_[pool];  // the quota limits only Hansa's jobs
  unlimited.set_quota({});
  const auto found = find_vacancy(unlimited, waits.shape, open, borrowers_for(pool, Tenure::owner, {}), now);
  if (found) enter_claim(waits.key, *found, key.limit, true, now);
}

void EasyPlanner::claim_along_line(std::size_t pool, Tenure tenure, Instant now) {
  if (borrowers_for(pool, tenure, Duration{1}).empty()) return;
  const auto& fronts = line_.fronts(pool, true);
  std::size_t in_vain = 0;
  for (auto front = fronts.begin(); front != fronts.end() && in_vain < options_.backfill_depth;) {
    const auto at = front->place;
    if (front->group->key->tenure == tenure && !claim_for(*front->group->ready.begin()->run, now)) ++in_vain;
    front = fronts.upper_bound({at, nullptr});
  }
}

// Claims nodes if preempting starts the run sooner. Owners compare by time limits, as learned run times may be wrong.
bool EasyPlanner::claim_for(const WaitingRun& waiting, Instant now) {
  const auto& key = *waiting.second.group->key;
  const auto found = vacancy_for(key, now);
  if (!found) return false;
  auto otherwise = key.tenure == Tenure::guest ? corrected(timetable(now).start_of(waiting, line_), now) : end_of_time;
  for (std::size_t pool = 0; pool < states_.size(); ++pool) {
    const auto& state = states_[pool];
    if (!state.has_head || state.head != waiting.first) continue;
    auto reserved = state.reservation()->start;
    if (key.tenure == Tenure::owner && reserved <= found->start)
      reserved = std::max(reserved, surely_fits_at(ledgers_[pool], state.known->shape));
    otherwise = std::min(otherwise, reserved);
  }
  if (!is_worth_it(*found, key.tenure, otherwise)) return false;
  enter_claim(waiting.first, *found, key.limit, false, now);
  return true;
}

void EasyPlanner::enter_claim(const RunKey& run, const Vacancy& vacancy, Duration limit, bool is_outside, Instant now) {
  const auto pool = pool_index(vacancy.allocation.pool);
  const bool is_noticed = vacancy.notice_at <= now;
  const auto notice_at = claim_rule(ClaimRule::notices_follow_least_runs) ? vacancy.notice_at : vacancy.start;
  claims_[run] = {.under = {pool, ledgers_[pool].take(vacancy.allocation, end_after(vacancy.start, limit), is_outside)},
                  .start = vacancy.start,
                  .check_at = is_noticed ? vacancy.start + claim_checked_every : notice_at,
                  .is_noticed = is_noticed,
                  .is_outside = is_outside};
  if (!is_outside) stand_aside(run, true);
  if (is_outside || line_.find(run)->group->key->tenure == Tenure::owner) drop_claimed_holds();
  claims_changed(pool);
  if (!is_noticed) return;
  for (const auto& victim : vacancy.victims) {
    auto& loan = lending_.loans.at(victim);
    loan.is_leaving = true;
    loan.ends_at = now + loan.notice;
    lending_.notices.push_back(victim);
  }
}

void EasyPlanner::drop_claimed_holds() {
  for (auto next = holds_.begin(); next != holds_.end();) {
    const auto each = next++;
    const auto under = each->second.under;
    if (each->second.is_lent && !ledgers_[under.pool].is_sound(under.id)) drop_hold(each);
  }
}

void EasyPlanner::drop_claim(const RunKey& run) {
  const auto claim = claims_.extract(run);
  if (!claim) return;
  const auto under = claim.mapped().under;
  ledgers_[under.pool].give(under.id);
  if (!claim.mapped().is_outside) stand_aside(claim.key(), false);
  claims_changed(under.pool);
}

void EasyPlanner::stand_aside(const RunKey& run, bool has_claim) {
  const auto& waiting = *line_.find(run);
  for (auto& state : states_) {
    if (state.turn && state.turn->run == run) state.turn.reset();
  }
  line_.put(run, *waiting.group->key, waiting.place.order, !has_claim, waiting.terms);
  line_.set_hold(run, has_claim);
}

void EasyPlanner::claims_changed(std::size_t pool) {
  states_[pool].promise.reset();
  changed();
  ++changes_;
}

// --- Serving claims -------------------------------------------------------------------------------------------------

// Starts the runs whose claimed nodes are free. Later claims on a node are ignored, as they may wait for other victims.
void EasyPlanner::serve_claims(Instant now, std::vector<StartDecision>& out) {
  std::vector<std::pair<RunKey, Commitment>> all;
  for (const auto& [run, claim] : claims_) {
    all.emplace_back(run, ledgers_[claim.under.pool].commitment(claim.under.id));
    ledgers_[claim.under.pool].give(claim.under.id);
    claims_changed(claim.under.pool);
  }
  std::ranges::stable_sort(all, {}, [&](const auto& each) { return claims_.at(each.first).start; });
  for (const auto& [run, taken] : all) {
    if (!taken.foreign && start_on_claimed_nodes(run, taken.allocation, now, out)) continue;
    auto& under = claims_.at(run).under;
    under.id = ledgers_[under.pool].take(taken.allocation, taken.end, taken.foreign);
  }
  for (const auto& [run, taken] : all) {
    if (!claims_.contains(run) || (!taken.foreign && start_on_free_nodes(run, now, out))) continue;
    if (claims_.at(run).check_at > now) continue;
    drop_claim(run);
    if (!taken.foreign) claim_for(*line_.entry_of(run), now);
  }
  if (lending_.loans.empty()) return;
  // Entries with the same key.job share one queue of the batch system. If one does not fit, those behind it wait too.
  std::optional<JobId> blocked;
  for (const auto& waits : lending_.outside) {
    if (waits.key.job == blocked) continue;
    claim_for_outside(waits, now);
    if (!claims_.contains(waits.key)) blocked = waits.key.job;
  }
}

bool EasyPlanner::start_on_claimed_nodes(const RunKey& run, const Allocation& claimed, Instant now,
                                         std::vector<StartDecision>& out) {
  const auto pool = claims_.at(run).under.pool;
  std::vector<NodeResources> within(ledgers_[pool].node_count());
  for (const auto& share : claimed.nodes) within[share.node] = claimed.per_node;
  auto allocation = place_on_open(pool, {static_cast<std::uint32_t>(claimed.nodes.size()), claimed.per_node},
                                  end_after(now, line_.find(run)->group->key->limit), &within);
  if (allocation) start_claimant(run, {pool, std::move(*allocation)}, now, out);
  return allocation.has_value();
}

bool EasyPlanner::start_on_free_nodes(const RunKey& run, Instant now, std::vector<StartDecision>& out) {
  const auto& key = *line_.find(run)->group->key;
  auto option = option_now(key, end_after(now, key.limit), now);
  if (option) start_claimant(run, std::move(*option), now, out);
  return option.has_value();
}

void EasyPlanner::start_claimant(const RunKey& run, Option option, Instant now, std::vector<StartDecision>& out) {
  const auto end = end_after(now, line_.find(run)->group->key->limit);
  drop_claim(run);
  leave_line(run, {option.pool, ledgers_[option.pool].take_free(option.allocation, end, run.job)}, now);
  claims_changed(option.pool);
  out.push_back({run, std::move(option.allocation)});
}

Instant EasyPlanner::next_claim_check() const {
  auto first = end_of_time;
  for (const auto& [run, claim] : claims_) first = std::min(first, claim.check_at);
  return first;
}

}  // namespace hansa

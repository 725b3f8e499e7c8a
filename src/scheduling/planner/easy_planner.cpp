// The queue's side of EasyPlanner: entries, and the pass that decides what starts.
#include "src/scheduling/planner/easy_planner.hpp"

#include <algorithm>
#include <cstring>

namespace hansa {
namespace {

constexpr std::size_t no_pool = static_cast<std::size_t>(-1);

std::vector<PoolLedger> ledgers_of(const std::vector<Pool>& pools) {
  std::vector<PoolLedger> ledgers;
  for (const auto& pool : pools) ledgers.emplace_back(pool);
  return ledgers;
}

}  // namespace

EasyPlanner::EasyPlanner(std::vector<Pool> pools, EasyOptions options)
    : pool_facts_(std::move(pools)),
      options_(options),
      ledgers_(ledgers_of(pool_facts_)),
      states_(pool_facts_.size()),
      line_(pool_facts_.size()) {}

std::size_t EasyPlanner::RunHash::operator()(const RunKey& run) const noexcept {
  std::uint64_t store = 0;
  std::memcpy(&store, run.job.store.bytes.data(), sizeof store);
  const auto task = static_cast<std::uint64_t>(static_cast<std::uint32_t>(run.job.task));
  const auto mix = (store ^ run.job.number ^ (task << 32)) * 0x9E3779B97F4A7C15u + run.epoch.value;
  return mix ^ (mix >> 29);
}

void EasyPlanner::changed() {
  starts_due_ = reservations_due_ = timetable_stale_ = true;
}

// --- Entries --------------------------------------------------------------------------------------------------------

GroupKey EasyPlanner::key_of(const ResourceRequest& request, const PoolNames& only) const {
  auto key = group_of(pool_facts_, request);
  for (auto& choice : key.choices) choice.shape.per_node += pool_facts_[choice.pool].sizing.overhead;
  if (only.empty()) return key;
  std::erase_if(key.choices, [&](const Choice& choice) {
    return std::find(only.begin(), only.end(), pool_facts_[choice.pool].name) == only.end();
  });
  return key;
}

void EasyPlanner::put(const QueueEntry& entry) {
  if (running_.contains(entry.run)) return;
  auto key = key_of(entry.request->resources, entry.pools);
  key.tenure = entry.tenure;
  const auto* claimant = claims_.contains(entry.run) ? line_.find(entry.run) : nullptr;
  if (claimant != nullptr && entry.ready && *claimant->group->key == key) return;
  drop_claim(entry.run);
  for (std::size_t pool = 0; pool < states_.size(); ++pool) {
    const auto& turn = states_[pool].turn;
    if (turn && turn->run == entry.run) end_turn(pool);
  }
  join_line(entry, key);
  growing_.erase(entry.run);
  if (entry.may_grow) growing_[entry.run] = entry.request;
  const bool has_hold = held_runs_.contains(entry.run);
  line_.set_hold(entry.run, has_hold);
  if (has_hold && entry.ready) {
    held_and_ready_.insert(entry.run);
  } else {
    held_and_ready_.erase(entry.run);
  }
  starts_due_ = reservations_due_ = true;
  if (timetable_void_ || !timetable_->ends_before(entry.run, *line_.find(entry.run))) timetable_stale_ = true;
}

void EasyPlanner::remove(const RunKey& run) {
  drop_claim(run);
  line_.erase(run);
  growing_.erase(run);
  drop_hold_of(run);
  if (const auto found = running_.find(run); found != running_.end()) {
    if (found->second.pool != no_pool) ledgers_[found->second.pool].give(found->second.id);
    running_.erase(found);
  }
  changed();
}

void EasyPlanner::occupy(const RunKey& run, const Shared<JobRequest>& request, const Allocation& allocation,
                         Instant since) {
  remove(run);
  const auto pool = pool_index(allocation.pool);
  const auto end = end_after(since, request->resources.time_limit);
  running_[run] = pool == no_pool ? Under{no_pool, 0} : Under{pool, ledgers_[pool].take(allocation, end)};
  if (pool == no_pool) return;
  states_[pool].promise.reset();
  ledgers_[pool].expect_end(running_[run].id, end_after(since, run_times_.expected(*request)), options_.short_first);
}

void EasyPlanner::occupy_for_others(const RunKey& key, const Allocation& allocation, Instant end) {
  remove(key);
  const auto pool = pool_index(allocation.pool);
  if (pool == no_pool) return;
  running_[key] = {pool, ledgers_[pool].take(allocation, end, true)};
  states_[pool].promise.reset();
}

void EasyPlanner::learn(const LoadReported& load, Instant now) {
  // A batch system tells the same end a little differently each time.
  const auto is_same_end = [](Instant a, Instant b) {
    return std::max(a, b) - std::min(a, b) < std::chrono::seconds(5);
  };
  auto gone = std::exchange(foreign_, {});
  for (const auto& use : load.uses) {
    if (!use.foreign) continue;
    const auto known = gone.extract(use.run);
    const bool is_known = known && known.mapped().allocation == use.allocation &&
                          known.mapped().is_job() == use.is_job() && is_same_end(known.mapped().end, use.end);
    foreign_[use.run] = is_known ? known.mapped() : use;
    if (!is_known) occupy_for_others(use.run, use.allocation, std::max(now, use.end));
  }
  for (const auto& [key, use] : gone) remove(key);
}

void EasyPlanner::set_limits(const std::string& pool_name, const std::vector<PoolLimit>& limits) {
  const auto pool = pool_index(pool_name);
  if (pool == no_pool || ledgers_[pool].quota().limits == limits) return;
  ledgers_[pool].set_quota({limits});
  states_[pool].promise.reset();
  changed();
  ++changes_;
}

std::size_t EasyPlanner::pool_index(const std::string& name) const {
  for (std::size_t i = 0; i < pool_facts_.size(); ++i) {
    if (pool_facts_[i].name == name) return i;
  }
  return no_pool;
}

// --- What starts ----------------------------------------------------------------------------------------------------

std::vector<StartDecision> EasyPlanner::starts(Instant now) {
  expire(now);
  std::vector<StartDecision> out;
  if (!starts_due_ && next_claim_check() > now) return out;
  start_held_runs(now, out);
  if (!out.empty()) timetable_stale_ = true;
  // A restart forgets the claims. What their victims have freed must not be backfilled before they are made again.
  if (claims_.empty() && std::ranges::any_of(lending_.loans, [](const auto& loan) { return loan.second.is_leaving; })) {
    order_line(now);
    for (std::size_t pool = 0; pool < states_.size(); ++pool) claim_along_line(pool, Tenure::owner, now);
  }
  do {
    serve_claims(now, out);
    do {
      order_line(now);
    } while (!pass(now, &out));
  } while (make_claims(now));
  for (auto& decision : out) grow(decision, now);
  check_holds(now);
  starts_due_ = false;
  if (!out.empty()) {
    timetable_stale_ = true;
    ++changes_;
  }
  return out;
}

// Their units are theirs already, whatever the line says; unless a run that was found runs on them.
void EasyPlanner::start_held_runs(Instant now, std::vector<StartDecision>& out) {
  std::vector<std::pair<Place, RunKey>> ready;
  for (const auto& run : held_and_ready_) ready.emplace_back(line_.find(run)->place, run);
  std::sort(ready.begin(), ready.end());
  for (const auto& [place, run] : ready) {
    const auto hold = holds_.find(held_runs_.at(run));
    const auto under = hold->second.under;
    const auto limit = hold->second.limit;
    const bool sound = ledgers_[under.pool].is_sound(under.id);
    const auto allocation = ledgers_[under.pool].commitment(under.id).allocation;
    drop_hold(hold);
    if (!sound || reaches_closed(under.pool, allocation, end_after(now, limit))) continue;
    leave_line(run, {under.pool, ledgers_[under.pool].take_free(allocation, end_after(now, limit), run.job)}, now);
    out.push_back({run, allocation});
  }
}

void EasyPlanner::begin_pass() {
  for (auto& state : states_) {
    state.has_head = false;
    state.followers.clear();
    state.open = true;
    state.tried = 0;
  }
}

// Walks the line in order, a group at a time. With `out` it starts what may start; without, it only finds out who the
// heads are, so that a hold can respect them. False when it stopped because the run that had the turn started.
bool EasyPlanner::pass(Instant now, std::vector<StartDecision>* out) {
  begin_pass();
  auto at = Place::before_all();
  while (const auto* front = next_front(at)) {
    at = front->place;
    const auto& group = *front->group;
    if (out != nullptr && start_front(group, now, *out)) {
      if (turn_of(out->back().run) == nullptr) continue;
      return false;
    }
    reserve_for(group);
    count_trial(*group.key);
  }
  check_heads(out != nullptr);
  reservations_due_ = false;
  return true;
}

const Front* EasyPlanner::next_front(const Place& after) const {
  const Front* next = nullptr;
  for (std::size_t pool = 0; pool < states_.size(); ++pool) {
    if (!states_[pool].open) continue;
    const auto& fronts = line_.fronts(pool, true);
    const auto front = fronts.upper_bound({after, nullptr});
    if (front != fronts.end() && (next == nullptr || *front < *next)) next = &*front;
  }
  return next;
}

bool EasyPlanner::start_front(const Group& group, Instant now, std::vector<StartDecision>& out) {
  const auto end = end_after(now, group.key->limit);
  for (const auto& choice : group.key->choices) {
    if (!states_[choice.pool].open) continue;
    auto option = place(choice, end, end_after(now, group.ready.begin()->run->second.terms.expected_run));
    if (!option) continue;
    const auto run = group.ready.begin()->run->first;
    leave_line(run, commit(option->pool, option->allocation, end, run.job), now);  // the group may be gone with it
    out.push_back({run, std::move(option->allocation)});
    return true;
  }
  return false;
}

// Becomes the head of a pool that has none: of those that could hold it, the one that frees first.
void EasyPlanner::reserve_for(const Group& group) {
  PoolState* best = nullptr;
  for (const auto& choice : group.key->choices) {
    auto& state = states_[choice.pool];
    if (!state.open || state.has_head || waits_for_closed(choice, group.key->limit)) continue;
    const auto& reservation = reservation_for(choice, group.key->limit);
    if (best == nullptr || reservation.start < best->known->reservation.start) best = &state;
  }
  if (best == nullptr) return reserve_behind_head(group);
  best->head_run = group.ready.begin()->run->second.terms.expected_run;
  best->has_head = true;
  best->head = group.ready.begin()->run->first;
}

const Reservation& EasyPlanner::reservation_for(const Choice& choice, Duration limit) {
  auto& known = states_[choice.pool].known;
  const auto& ledger = ledgers_[choice.pool];
  if (has_closed_nodes(ledger.pool().name)) {
    known = KnownReservation{choice.shape, ledger.version(), reserve_on_open(choice, limit, now_), closings_};
    states_[choice.pool].promise.reset();  // the later it gets, the more closed nodes are within its time limit
  } else if (!known || known->shape != choice.shape || known->ledger_version != ledger.version() ||
             known->closings != closings_) {
    known = KnownReservation{choice.shape, ledger.version(), reserve(ledger, choice.shape), closings_};
  }
  return known->reservation;
}

// A pool is done with when its depth is used up, or when it has a head and nothing left to give.
void EasyPlanner::count_trial(const GroupKey& key) {
  for (const auto& choice : key.choices) {
    auto& state = states_[choice.pool];
    if (!state.open || !state.has_head) continue;
    if (++state.tried > options_.backfill_depth) state.open = false;
    if (state.tried == 1 && ledgers_[choice.pool].largest_free().cores == 0) state.open = false;
  }
}

// A fit that leaves the pool's head its start.
std::optional<EasyPlanner::Option> EasyPlanner::place(const Choice& choice, Instant end,
                                                      std::optional<Instant> expected_end) const {
  if (!options_.short_first) expected_end.reset();
  const auto* reservation = states_[choice.pool].reservation();
  const bool in_time = reservation == nullptr || end <= reservation->start;
  const auto& quota = ledgers_[choice.pool].quota();
  if (!in_time && quota.allows_from(reservation->quota_use + PoolUse::of(choice.shape)) > reservation->start)
    return std::nullopt;
  auto allocation =
      place_on_open(choice.pool, choice.shape, end, in_time ? nullptr : &reservation->spare, expected_end);
  if (const auto& followers = states_[choice.pool].followers; allocation && !in_time && followers.size() > 0) {
    const auto spare = followers.leave_of(reservation->spare, choice.shape.per_node, end);
    allocation = place_on_open(choice.pool, choice.shape, end, &spare, expected_end);
  }
  if (!allocation) return std::nullopt;
  return Option{choice.pool, std::move(*allocation)};
}

// A head's reservation stays as it is, less what was taken by its own rule: it need not be worked out again.
EasyPlanner::Under EasyPlanner::commit(std::size_t pool, const Allocation& allocation, Instant end, const JobId& job) {
  auto& state = states_[pool];
  auto& ledger = ledgers_[pool];
  const bool still_known = state.has_head && state.known->ledger_version == ledger.version();
  if (state.has_head) {
    state.known->reservation.account(allocation, end);
    state.followers.account(allocation, end);
  } else {
    state.promise.reset();  // it stands before the head that the pool had
  }
  const auto id = ledger.take_free(allocation, end, job);
  if (still_known) state.known->ledger_version = ledger.version();
  return {pool, id};
}

void EasyPlanner::refresh_reservations(Instant now) {
  if (reservations_due_) pass(now, nullptr);
}

std::optional<Instant> EasyPlanner::reserved_start(std::size_t pool) const {
  const auto* reservation = states_[pool].reservation();
  return reservation != nullptr ? std::optional(reservation->start) : std::nullopt;
}

}  // namespace hansa

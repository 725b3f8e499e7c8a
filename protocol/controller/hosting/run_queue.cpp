#include "protocol/controller/hosting/run_queue.hpp"
#include "protocol/billing/books/pricing.hpp"

namespace hansa {

void RunQueue::follow(Now now, const std::vector<Host::Change>& changes) {
  std::set<BidId> kept;
  for (const auto& change : changes) {
    if (follow(now, change)) kept.insert(*change.bid);
  }
  // Release the units of expired or used bids, except for bids whose units a run has just taken over.
  for (const auto& bid : host_.bidder().take_dead()) {
    if (kept.contains(bid)) continue;
    planner_.release(bid);
    policy_.withdrawn(bid);
  }
}

QueueEntry RunQueue::entry_for(Now now, const Host::Run& run) {
  QueueEntry entry{.run = run.record.key,
                   .request = run.record.request,
                   .queued_at = run.queued_at,
                   .ready = host_.is_ready(run, now.instant),
                   .pools = billing::pools_for(*run.record.request, *run.record.agreement, planner_.pools(),
                                               policy_.pools_of(now, run)),
                   .waited = run.waited,
                   .load_percent = run.load_percent};
  entry.owner = policy_.shares().owner_of(run.record.origin, *entry.request);
  entry.tenure = policy_.tenure_of(run.record.origin, *entry.request, run.record.agreement->terms.loan.exists());
  entry.may_grow = policy_.lets_grow(now, run.record.origin, *entry.request, entry.pools);
  return entry;
}

// Returns true if the run has taken over the units of its bid.
bool RunQueue::follow(Now now, const Host::Change& change) {
  const auto* run = host_.find(change.run);
  policy_.shares().follow(now.instant, change.run, run);
  if (!run || !Host::waits(*run)) getting_folders_.erase(change.run);
  if (getting_folders_.contains(change.run)) {
    if (!run->lacks_folder) got_folders_.insert(change.run);
  } else if (run && Host::waits(*run)) {
    if (change.bid) policy_.taken_up(*change.bid, change.run);
    const auto entry = entry_for(now, *run);
    if (change.bid) {
      planner_.hold_becomes(*change.bid, entry, now.instant, now.instant + bid_hold_);
      return true;
    }
    planner_.put(entry);
  } else if (run && Host::occupies(*run)) {
    policy_.count(*run);
    // A run that is found at a restart may have run for long. Correct the planner, which took it for just started.
    constexpr Duration just_started = std::chrono::seconds(10);
    const bool runs = run->record.state == RunState::started && !run->record.stopping;
    const auto since = runs ? run->since : now.instant;
    const bool is_new = occupying_.insert(change.run).second || since + just_started < now.instant;
    if (is_new && !freed_.contains(change.run) && !run->record.allocation->pool.empty()) {
      planner_.occupy(change.run, run->record.request, *run->record.allocation, since);
    }
  } else {
    if (occupying_.erase(change.run) > 0 && run) learn_from(run->record);
    freed_.erase(change.run);
    told_starts_.erase(change.run);
    looks_.clear(change.run);
    planner_.remove(change.run);
    policy_.gone(change.run);
    // A job of this site is not placed here while its earlier run is alive. That run is over now, so try again.
    if (change.run.job.store == store_ && origin_.is_placeable(change.run.job)) origin_.look_again(change.run.job);
  }
  return false;
}

void RunQueue::start_runs(Now now, Effects& out) {
  for (const auto& key : std::exchange(got_folders_, {})) {
    const auto pending = getting_folders_.extract(key);
    if (!pending) continue;
    if (const auto& units = pending.mapped()) {
      start(now, {key, *units}, out);
    } else if (const auto* run = host_.find(key); run && Host::waits(*run)) {
      put(now, *run);
    }
  }
  for (const auto& decision : planner_.starts(now.instant)) start(now, decision, out);
}

void RunQueue::start(Now now, const StartDecision& decision, Effects& out) {
  // This site's own Revoke waits for the disk, like any other. Until it arrives, a cancelled job must not start.
  if (const auto* job = origin_.find(decision.run.job); job != nullptr && job->record.cancel_wished)
    return planner_.remove(decision.run);
  const auto* run = host_.find(decision.run);
  if (run && run->lacks_folder && host_.is_ready(*run, now.instant)) {
    getting_folders_[decision.run] = decision.allocation;
    return host_.make_folder(*run, out);
  }
  if (run) host_.start(now, decision.run, decision.allocation, out);
  if (run && Host::occupies(*run)) {
    occupying_.insert(decision.run);
  } else {
    planner_.remove(decision.run);  // the start was refused: free its units; it queues again
  }
}

void RunQueue::undo_pending_starts() {
  for (auto& [key, units] : getting_folders_) {
    if (std::exchange(units, std::nullopt)) planner_.remove(key);
  }
}

void RunQueue::free_units(const RunKey& run) {
  if (occupying_.contains(run) && freed_.insert(run).second) planner_.remove(run);
}

void RunQueue::put(Now now, const Host::Run& run) {
  if (!getting_folders_.contains(run.record.key)) planner_.put(entry_for(now, run));
}

// Only completed and timed-out runs count: a crash or a cancellation says nothing of how long the work takes.
void RunQueue::learn_from(const RunRecord& run) {
  if (run.request->reclaimable.wished) return;  // a resumed run's time covers only a part of the work
  const auto& outcome = *run.outcome;
  const bool counts = outcome.state == FinalState::completed || outcome.state == FinalState::timeout;
  if (counts && outcome.usage.elapsed > Duration{0}) planner_.learn_run_time(*run.request, outcome.usage.elapsed);
}

void RunQueue::recall_run_times() {
  for (const auto& [key, run] : host_.runs()) learn_from(run.record);
}

static constexpr Duration estimate_looked_at_every = std::chrono::minutes(1);

// Returns when to recheck an expected start: later for a distant one, and on a whole minute, so that checks coincide.
static Instant next_look(Instant now, Instant start) {
  const auto pause = std::clamp<Duration>((start - now) / 16, estimate_looked_at_every, std::chrono::hours(1));
  return std::chrono::floor<std::chrono::minutes>(now + pause);
}

// Returns when to resend a Progress, which is not acknowledged and may get lost (H6a). The pause grows with time.
static Instant next_repetition(Instant now, const Progress& progress) {
  return now + std::clamp<Duration>(4 * progress.since, std::chrono::seconds(10), std::chrono::hours(1));
}

void RunQueue::add_estimate(Now now, Progress& progress) {
  looks_.clear(progress.run);
  if (progress.phase != RunPhase::queued) looks_.set(progress.run, next_repetition(now.instant, progress));
  if (progress.phase != RunPhase::queued && (progress.phase != RunPhase::starting || progress.batch_reason.empty()))
    return;
  const auto start = planner_.expected_start(progress.run, now.instant);
  if (!start) return;
  progress.expected_start = std::clamp(*start - now.instant, Duration{0}, forever);
  progress.queue = planner_.facts_of(progress.run);
  told_starts_[progress.run] = *start;
  looks_.set_sooner(progress.run, next_look(now.instant, *start));
}

void RunQueue::add_room(Now now, Finished& finished) {
  const auto* run = host_.find(finished.run);
  if (run == nullptr || run->record.allocation->pool.empty() || planner_.is_full()) return;
  const auto next = planner_.estimate(*run->record.request, now.instant, {run->record.allocation->pool});
  if (next && next->start <= now.instant) finished.pool_with_room = next->pool;
}

void RunQueue::tick(Now now, Effects& out) {
  for (const auto& key : looks_.take_due(now.instant)) {
    const auto* run = host_.find(key);
    if (run && phase_of(*run) != RunPhase::queued) {
      host_.say_progress(now, *run, out);
      continue;
    }
    const auto start = run ? planner_.expected_start(key, now.instant) : std::nullopt;
    if (!start) {
      told_starts_.erase(key);
      continue;
    }
    looks_.set(key, next_look(now.instant, *start));
    const auto drift = std::chrono::abs(*start - told_starts_[key]);
    if (drift > estimate_looked_at_every + (*start - now.instant) / 4) host_.say_progress(now, *run, out);
  }
}

void RunQueue::count_guests(Now now) {
  for (const auto& [key, run] : host_.runs()) {
    if (Host::waits(run) && run.record.origin != self_) put(now, run);
    if (Host::occupies(run)) policy_.count(run);
  }
}

void RunQueue::put_waiting(Now now) {
  for (const auto& [key, run] : host_.runs()) {
    if (Host::waits(run)) put(now, run);
  }
}

}  // namespace hansa

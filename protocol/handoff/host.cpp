#include "protocol/handoff/host.hpp"

#include <algorithm>

#include "protocol/handoff/rules.hpp"
#include "protocol/handoff/run_start.hpp"

namespace hansa {
namespace {

bool is_over(const RunRecord& record) {
  return record.state == RunState::revoked || record.state == RunState::returned || record.state == RunState::finished;
}

// Whoever it is owed to has it, or is held for dead.
bool may_go(const RunRecord& record) {
  return record.answered || (record.forgotten && rule(Rule::forgotten_records_go));
}

Instant expiry_of(const Host::Run& run, const HostOptions& options) {
  const bool awaits_fetch = run.record.outputs_kept && !run.record.outcome->outputs.is_zero() && !run.record.forgotten;
  return run.since + (awaits_fetch ? std::max(options.retention, options.outputs_kept) : options.retention);
}

}  // namespace

Host::Host(SiteName self, DaemonId daemon, BootId boot, HostOptions options)
    : self_(std::move(self)), daemon_(daemon), boot_(boot), options_(options) {}

bool Host::operator==(const Host& other) const {
  return runs_ == other.runs_ && bidder_ == other.bidder_ && grants_ == other.grants_ && timers_ == other.timers_ &&
         checkpoints_ == other.checkpoints_;
}

void Host::restore(Now now, std::vector<RunRecord> records, Effects& out, Duration uptime) {
  uptime_ = Uptime(now.instant, uptime);
  StopStrayRuns strays{.known = {}, .spares = spares_};
  for (auto& record : records) {
    const auto key = record.key;
    strays.known.push_back(key);
    auto& run = runs_.put_last(Run{.record = std::move(record)});
    run.since =
        is_over(run.record) ? uptime_.instant_of(run.record.kept_since, now.instant) : began_at(run.record, now);
    run.queued_at = now.instant;
    run.stored = run.record.state;
    // Where it starts is on disk before it starts: its wrapper may be under way, and its units are taken.
    const bool handed_over = run.record.state == RunState::confirmed && !run.record.allocation->pool.empty();
    run.start_issued = handed_over;
    // A deadline counts in the boot that it was written in, and in no other.
    const bool same_boot = *run.record.lease_boot == boot_ || !rule(Rule::deadline_is_of_this_boot);
    if (leased(run) && run.record.origin != self_ && !same_boot) run.record.lease_until = Instant{};
    if (!is_over(run.record) || run.record.stopping) {
      run.looked = false;
      run.inputs_ready = !run.record.request->has_inputs(run.record.origin == self_) || handed_over ||
                         run.record.state == RunState::started;
      if (rule(Rule::runs_are_looked_for)) out.backend.emplace_back(LookForRun{key});
    }
    arm(now, run);
    touch(key);
  }
  if (rule(Rule::stray_runs_are_stopped)) out.backend.emplace_back(std::move(strays));
}

const Host::Run* Host::find(const RunKey& key) const {
  const auto found = runs_.find(key);
  return found == runs_.end() ? nullptr : &found->second;
}

Host::Run* Host::find_run(const RunKey& key) {
  const auto found = runs_.find(key);
  return found == runs_.end() ? nullptr : &found->second;
}

// The run, if it is this origin's to speak about.
Host::Run* Host::find_of(const SiteName& origin, const RunKey& key) {
  auto* run = find_run(key);
  return run && run->record.origin == origin ? run : nullptr;
}

void Host::save(Run& run, Effects& out) {
  check(run);
  run.record.kept_since = is_over(run.record) ? uptime_.stamp(run.since) : 0;
  out.persist.emplace_back(PutRun{run.record});
  run.stored = run.record.state;
}

// Saves a change that may move the run's timer, and reports the run as changed.
void Host::commit(Now now, Run& run, Effects& out) {
  save(run, out);
  arm(now, run);
  touch(run.record.key);
}

void Host::touch(const RunKey& key, std::optional<BidId> bid) {
  auto& entry = changed_[key];
  if (bid) entry = bid;
}

std::vector<Host::Change> Host::take_changed() {
  std::vector<Change> changes;
  changes.reserve(changed_.size());
  for (const auto& [run, bid] : changed_) changes.push_back({run, bid});
  changed_.clear();
  return changes;
}

bool Host::waits(const Run& run) {
  const auto state = run.record.state;
  return (state == RunState::accepted || state == RunState::confirmed) && !run.start_issued &&
         run.claim == Claim::none && !run.record.stopping;
}

bool Host::is_ready(const Run& run, Instant now) const {
  const bool confirmed = run.record.state == RunState::confirmed || !rule(Rule::start_needs_confirm);
  return waits(run) && confirmed && run.looked && run.inputs_ready && lease_allows_start(run, now);
}

bool Host::occupies(const Run& run) {
  if (run.collecting || (run.record.spared && run.record.outcome->ended.known())) return false;
  const bool under_way = run.start_issued && !is_over(run.record);
  return run.record.state == RunState::started || under_way || run.record.stopping;
}

bool Host::has_business_with(const JobId& job) const {
  for (auto run = runs_.lower_bound({.job = job}); run != runs_.end() && run->first.job == job; ++run) {
    const auto& record = run->second.record;
    if (record.stopping || (record.state != RunState::revoked && !record.answered)) return true;
  }
  return false;
}

bool Host::has_something_of(const SiteName& origin) const {
  return std::any_of(runs_.begin(), runs_.end(), [&](const auto& run) { return run.second.record.origin == origin; });
}

void Host::tick(Now now, Effects& out) {
  bidder_.expire(now.instant);
  // So many at once: after a long retention time very many may be due together, and others wait meanwhile.
  constexpr std::size_t at_once_max = 4'096;
  for (const auto& key : timers_.take_due(now.instant, at_once_max)) repeat(now, key, out);
  for (const auto& origin : renewals_.take_due(now.instant)) renew(now, origin, out);
}

std::optional<Instant> Host::deadline() const {
  return earlier_of(bidder_.deadline(), earlier_of(timers_.next(), renewals_.next()));
}

// When this run must be looked at again: to repeat what was not answered, at the end of its lease, when it may go.
void Host::arm(Now now, const Run& run) {
  const auto& record = run.record;
  std::optional<Instant> at;
  const auto sooner = [&at](Instant instant) { at = earlier_of(at, instant); };
  const bool owes_a_word = record.state == RunState::accepted || (is_over(record) && !record.answered);
  if (run.looked && owes_a_word && !record.stopping) sooner(now.instant + options_.resend.after(run.tries));
  if (record.unconfirmed && !record.stopping) sooner(now.instant + options_.resend.after(2));
  if (is_over(record) && may_go(record) && !record.stopping) {
    sooner(expiry_of(run, options_));
    if (record.kept_since == 0) sooner(run.since + Uptime::save_period);
  }
  if (run.looked && leased(run) && record.origin != self_ && waits(run) && record.state == RunState::confirmed) {
    sooner(record.lease_until - options_.stop_time);
  }
  timers_.arm(record.key, now.instant, at);
}

void Host::repeat(Now now, const RunKey& key, Effects& out) {
  auto* run = find_run(key);
  if (!run) return;
  auto& record = run->record;
  const bool settled = may_go(record) || !rule(Rule::unanswered_is_kept);
  if (is_over(record) && settled && !record.stopping && now.instant >= expiry_of(*run, options_)) {
    drop(key, out);
    return;
  }
  if (is_over(record) && settled && record.kept_since == 0) save(*run, out);  // stamps the record of an older release
  if (record.state == RunState::confirmed && waits(*run) && run->looked && !lease_allows_start(*run, now.instant)) {
    give_back(now, key, ReturnReason::lease_out, ReasonCode::lease_over_before_start, out);
    return;
  }
  if (record.unconfirmed && !record.stopping)
    record.forgotten || is_cancelled(*run) ? discard(*run, out) : ask_to_go_on(now, *run, out);
  if (run->looked && !record.stopping && !record.answered) {
    ++run->tries;
    if (record.state == RunState::accepted && rule(Rule::accepted_is_repeated)) say_accepted(now, *run, out);
    if (is_over(record) && rule(Rule::ends_are_repeated)) say_end(*run, out);
    // Revoked has no acknowledgement. The answer to this question shows whether the origin has heard it (H59).
    if (record.state == RunState::revoked) ask_to_go_on(now, *run, out);
  }
  arm(now, *run);
}

void Host::drop(const RunKey& key, Effects& out) {
  out.persist.emplace_back(DropRun{key});
  out.staging.emplace_back(DropRunFiles{key});
  out.backend.emplace_back(ForgetRun{key});
  timers_.clear(key);
  checkpoints_.erase(key);
  runs_.erase(key);
  touch(key);
}

RunPhase phase_of(const Host::Run& run) {
  if (run.collecting || run.record.state == RunState::finished) return RunPhase::staging_out;
  if (run.record.stopping) return RunPhase::stopping;
  if (run.record.state == RunState::started) return RunPhase::running;
  if (run.start_issued) return RunPhase::starting;
  return run.inputs_ready ? RunPhase::queued : RunPhase::staging;
}

}  // namespace hansa

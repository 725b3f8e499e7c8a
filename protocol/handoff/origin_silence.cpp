// Origin: hosts that fall silent, come back, or lose their disk; and leases.
//
// A grant is every Confirm and Renewed. It counts here from the last one sent (or from our own restart), at the host
// from the moment its request left, which is earlier: so our lease always ends later than the host's. We place again
// no sooner than last grant + lease × (1 + drift bound) + margin.
#include <algorithm>

#include "protocol/handoff/origin.hpp"
#include "protocol/handoff/rules.hpp"

namespace hansa {

// Empty unless the job is at another site under a lease.
std::optional<Instant> Origin::lease_end(const Job& job) const {
  const auto* delegated = std::get_if<Delegated>(&job.record.state);
  const auto& request = *job.record.request;
  if (!delegated || delegated->host == self_ || request.on_partition != OnPartition::rerun) return std::nullopt;
  const auto drift = std::chrono::duration_cast<Duration>(request.lease * options_.drift_bound);
  const auto allowed = rule(Rule::drift_is_allowed_for) ? drift : Duration{0};
  return job.dealings->last_grant + request.lease + allowed + options_.lease_margin;
}

void Origin::step(Now now, const SiteName& from, const Renew& message, Effects& out) {
  Renewed answer{.number = message.number};
  for (const auto& run : message.runs) {
    auto* job = find_of(run);
    const auto* delegated = job ? std::get_if<Delegated>(&job->record.state) : nullptr;
    if (!delegated || delegated->host != from || job->record.epoch != run.epoch) continue;
    job->dealings.edit().heard = now.instant;
    if (delegated->wish == Wish::revoke) continue;
    // The timer stays: it looks whether the lease is out when the older one would have been. Arming it here would put
    // off what else is being repeated for this job.
    if (rule(Rule::every_grant_counts)) job->dealings.edit().last_grant = now.instant;
    answer.runs.push_back(run);
  }
  // No grant waits for the disk beyond Delegated, and that is there: Confirm preceded every Renew.
  out.send.push_back({from, std::move(answer)});
}

void Origin::host_suspect(Now now, const SiteName& host, Effects& out) {
  checkpoint_host_heard(now, host, false);
  for (const auto& id : index_.known_at(host)) {
    const auto* awarding = std::get_if<Awarding>(&find(id)->record.state);
    if (awarding && awarding->host == host) give_up(now, id, {ReasonCode::host_suspect, {{"site", host.value}}}, out);
  }
}

void Origin::host_reachable(Now now, const SiteName& host) {
  checkpoint_host_heard(now, host, true);
  for (const auto& id : index_.known_at(host)) {
    auto& job = *find_own(id);
    if (job.dealings->tries == 0) continue;
    job.first_try();
    arm(now, job);
  }
}

// That host has stopped the runs of its lost store and answers Revoked, or it has spared one and asks to go on with it.
void Origin::host_store_changed(Now now, const SiteName& host, const StoreId& store, Effects& out) {
  for (const auto& id : index_.known_at(host)) {
    auto& job = *find_own(id);
    auto* delegated = std::get_if<Delegated>(&job.record.state);
    if (delegated && delegated->host == host && delegated->host_store != store && delegated->wish != Wish::revoke) {
      ask_back(now, job, Wish::revoke, out);
    }
    const auto* awarding = std::get_if<Awarding>(&job.record.state);
    if (awarding && awarding->host == host && awarding->host_store != store) {
      give_up(now, id, {ReasonCode::host_lost_store, {{"site", host.value}}}, out);
    }
  }
}

// --- Hosts that an operator declares dead ----------------------------------------------------------------------------
// Only a human may say of a silent host that it is dead: a machine can't tell a dead host from one beyond a broken
// line. What the host has is then given up as by rerun, in one persist with its duty: the job may be placed again at
// once, and should the host come back after all, it is told to stop what it has before it does anything else for us.
// Its answer may show that the run had started. Nobody can undo that: it is reported.
//
// Invariants: (1) the word is on disk before anyone acts on it or is told so; (2) a job whose cancel was acknowledged
// ends instead of being placed again; (3) a duty stays as long as its host could still answer.

void Origin::give_up_by_word(Now now, Job& job, const Reason& why, Effects& out) {
  add_duty(job, out, true);
  announce(now, job, "job_given_up", to_text(why), out);
  back(now, job, why, out);
}

Forgotten Origin::forget(Now now, const SiteName& host, Comeback comeback, Effects& out) {
  Forgotten forgotten{.may_return = comeback == Comeback::possible};
  const auto has_duty = [&](const Duty& duty) { return duty.host == host; };
  for (const auto& id : index_.known_at(host)) {
    auto& job = *find_own(id);
    const auto* current = host_of(job.record.state);
    if (current && *current == host) {
      const auto* delegated = std::get_if<Delegated>(&job.record.state);
      ++forgotten.jobs_given_up;
      forgotten.runs_perhaps_alive += delegated ? 1 : 0;
      forget_run(now, job, {ReasonCode::host_given_up, {{"site", host.value}}}, out);
    }
    const bool nobody_left = comeback == Comeback::excluded || !rule(Rule::forget_leaves_a_duty);
    if (nobody_left && std::erase_if(job.record.duties, has_duty) > 0) {
      commit(now, job, out);
    }
  }
  for (const auto& id : arrivals_.expected_from(jobs_, host)) go_without_checkpoint(now, *find_own(id), out);
  const auto lost = all_results_lost(host.value, {ReasonCode::host_given_up, {{"site", host.value}}});
  for (const auto& id : ended_with_results_at(host)) {
    ++forgotten.jobs_given_up;
    go_without_results(now, *find_own(id), lost, out);
  }
  return forgotten;
}

void Origin::forget_run(Now now, Job& job, const Reason& why, Effects& out) {
  if (!rule(Rule::forget_keeps_a_cancel)) job.record.cancel_wished = false;
  const auto recorded = out.persist.size();
  give_up_by_word(now, job, why, out);
  if (!rule(Rule::forget_is_recorded)) out.persist.resize(recorded);
}

// An answer to what a human's word gave up shows that it had started there: two runs of one job may have met.
void Origin::report_overlap(Now now, const Job& job, const Finished& late, const SiteName& host, Effects& out) const {
  const auto& duties = job.record.duties;
  const auto given_up = std::any_of(duties.begin(), duties.end(), [&](const Duty& duty) {
    return duty.by_word && duty.epoch == late.run.epoch && duty.host == host;
  });
  if (!given_up) return;
  announce(now, job, "run_overlap",
           "a user or operator gave up run " + std::to_string(late.run.epoch.value) +
               ", which had started there; it ended as " + std::string(to_word(late.outcome.state)),
           out);
  out.events.back().site = host;
}

}  // namespace hansa

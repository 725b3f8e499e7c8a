#include "protocol/controller/placement/promise_tracker.hpp"

#include <algorithm>

#include "protocol/admission/documents.hpp"
#include "protocol/billing/books/pricing.hpp"
#include "protocol/wire/codec.hpp"

namespace hansa {

// The host that has the job now, if it is another site's daemon that speaks of the present epoch.
bool PromiseTracker::speaks_of_its_run(const SiteName& from, const RunKey& run) const {
  const auto* job = origin_.find(run.job);
  const auto* host = job ? host_of(job->record.state) : nullptr;
  return host && *host == from && from != self_ && job->record.epoch == run.epoch;
}

void PromiseTracker::hear(Now now, const SiteName& from, const Refused& m) {
  if (speaks_of_its_run(from, m.run)) promises_.broken(now.instant, m.run.job, from);
}

// A daemon that was restarted knows no promise any more: what its host expects now is one.
void PromiseTracker::hear(Now now, const SiteName& from, const Progress& m) {
  if (!speaks_of_its_run(from, m.run)) return;
  const auto& job = m.run.job;
  const bool new_to_us = !promises_.host(job);
  const auto start = now.instant + std::clamp(m.expected_start, Duration{0}, forever);
  switch (m.phase) {
    case RunPhase::queued:
      if (new_to_us) promises_.made(now.instant, job, {.site = from, .start = start});
      if (start > now.instant) promises_.expects(job, from, start);
      break;
    case RunPhase::staging:
      promises_.staging(job, from);
      break;
    case RunPhase::starting:
      break;
    case RunPhase::running:
    case RunPhase::stopping:
    case RunPhase::staging_out:
      promises_.started(now.instant, job, from, now.instant - m.since);
      break;
  }
}

void PromiseTracker::hear(Now now, const SiteName& from, const Finished& m) {
  if (!speaks_of_its_run(from, m.run)) return;
  const auto state = m.outcome.state;
  if (state == FinalState::cancelled) return promises_.drop(m.run.job);
  const auto terms = promises_.terms(m.run.job);
  const bool may_have_been_lent = !terms.exists() && origin_.find(m.run.job)->record.request->reclaimable.holds();
  if (state == FinalState::preempted && may_have_been_lent) return promises_.drop(m.run.job);
  const bool failed =
      state == FinalState::node_fail || (state == FinalState::preempted && !billing::keeps_loan(terms.loan, m.outcome));
  if (failed) return promises_.failed(now.instant, m.run.job, from, m.outcome.usage.elapsed);
  promises_.ended(now.instant, m.run.job, from);
}

void PromiseTracker::hear(Now now, const SiteName& from, const Return& m) {
  if (!speaks_of_its_run(from, m.run)) return;
  // Drained sites say so, and files that did not come may be this site's fault.
  const bool to_blame = m.reason != ReturnReason::drained && m.reason != ReturnReason::staging_failed;
  if (to_blame) return promises_.broken(now.instant, m.run.job, from);
  promises_.drop(m.run.job);
}

// The job is somewhere else: taken back because it was overdue, or given up without a word of its host, which owes one.
void PromiseTracker::follow(Now now, const JobId& id, const Origin::Job* job) {
  const auto* delegated = job ? std::get_if<Delegated>(&job->record.state) : nullptr;
  if (!job || job->record.held || std::holds_alternative<Ended>(job->record.state) || (delegated && delegated->started))
    moves_.erase(id);
  const auto* promised = promises_.host(id);
  if (!promised) return;
  const auto* host = job ? host_of(job->record.state) : nullptr;
  if (host && *host == *promised) return;
  const auto site = *promised;
  const bool owes_a_word =
      job && std::any_of(job->record.duties.begin(), job->record.duties.end(),
                         [&](const Duty& duty) { return duty.host == site && duty.epoch == job->record.epoch; });
  if (owes_a_word || promises_.overdue(now.instant, id)) return promises_.broken(now.instant, id, site);
  promises_.drop(id);
}

void PromiseTracker::keep_reputation(Now now, Effects& out) {
  if (now.instant < kept_ + keep_every_) return;
  kept_ = now.instant;
  auto& reputation = promises_.reputation();
  for (const auto& site : reputation.take_changed()) {
    const KeptReputation kept{.counts = reputation.counts(now.instant, site), .as_of = now.wall};
    out.persist.emplace_back(PutDocument{std::string(documents::reputations) + site.value, encode(kept)});
  }
}

void PromiseTracker::restore(Now now, const std::map<std::string, std::string>& stored) {
  for (auto at = stored.lower_bound(std::string(documents::reputations)); at != stored.end(); ++at) {
    if (!at->first.starts_with(documents::reputations)) break;
    const auto kept = decode<KeptReputation>(at->second);
    if (!kept) continue;
    const SiteName site{at->first.substr(documents::reputations.size())};
    const std::chrono::milliseconds age(now.wall.unix_ms - kept->as_of.unix_ms);
    promises_.reputation().restore(now.instant, site, kept->counts, age);
  }
}

}  // namespace hansa

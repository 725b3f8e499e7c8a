// RestoredJobs: reattaches jobs to the runs that they had before the restore. A job then "follows" its run.
//
// A reattached job is Delegated, so it can be watched and cancelled, and its results come home. Reattaching starts no
// run. If the job must run again, it is first checked for later runs, like any other restored job.
#include <algorithm>

#include "protocol/controller/custody/restored_jobs.hpp"
#include "protocol/copies/custodian.hpp"

namespace hansa {

// Whether the results go to the site's own storage, which a restore may lack, and not into the user's folder.
static bool results_lay_here(const JobRequest& request) {
  return !request.home->merges_results() || request.home->is_remote;
}

bool RestoredJobs::is_former(const StoreId& store) const {
  return store != store_ && std::ranges::count(former_, store, &FormerStore::store) > 0;
}

bool RestoredJobs::is_undecided(const RunKey& run) const {
  if (has_decided_ || !is_former(run.job.store)) return false;
  const auto* job = origin_.find(present(run.job));
  return job == nullptr || run_key(job->record) != run;
}

void RestoredJobs::note_run(const SiteName& from, const CustodyRun& told, Effects& out) {
  note_job(from,
           {.id = told.run.job, .state = Delegated{.host = from}, .submitted = told.accepted, .request = told.request});
  learn(from, told);
  if (!is_former(told.run.job.store)) return;
  const auto id = present(told.run.job);
  if (entry_of(id) != nullptr || lost_.contains(id)) {
    auto& last = runs_[id];
    if (told.run.epoch >= last.run.epoch) last = {told, from};
    return;
  }
  const auto* job = origin_.find(id);  // it may have been cancelled before its run was heard of
  const auto* ended = job ? std::get_if<Ended>(&job->record.state) : nullptr;
  if (ended && !told.over && ended->outcome->state == FinalState::cancelled && id.number <= last_copied_.value_or(0))
    out.send_durable.push_back({from, Revoke{.run = told.run, .bid = {}}});
}

void RestoredJobs::note_own_runs(Effects& out) {
  if (known_.host == nullptr) return;
  for (const auto& [key, run] : known_.host->runs()) {
    if (!run.record.spared || std::ranges::count(former_, key.job.store, &FormerStore::store) == 0) continue;
    if (const auto told = custody_run(run)) note_run(self_, *told, out);
  }
}

// Whether to believe a site that says it hosts the run. It would get to read the job's inputs and write its results.
bool RestoredJobs::is_credible(const ToldRun& told, const JobRecord& job) const {
  if (told.host == self_ || job.former->is_hearsay) return true;
  if (witnessed_.contains({told.run, told.host}) || known_.was_awarded(told.run, told.host)) return true;
  const auto& wishes = job.request->wishes;
  if (!wishes.sites.empty()) return std::ranges::count(wishes.sites, told.host) > 0;
  const auto is_third = [&](const KnownSite& member) { return member.site != self_ && member.site != told.host; };
  return std::ranges::none_of(peers_.known(), is_third) && std::ranges::count(wishes.excluded, told.host) == 0;
}

bool RestoredJobs::is_followed(const ToldRun& told, const JobRecord& job) const {
  const auto trace = traces_.find(present(told.run.job));
  if (trace == traces_.end() || trace->second.epoch != told.run.epoch || trace->second.host != told.host) return false;
  if (told.request->user != job.request->user || !is_credible(told, job)) return false;
  if (trace->second.source == Trace::Source::final && trace->second.outcome->outputs.is_zero()) return false;
  if (!told.over) return true;
  if (told.outcome->outputs.is_zero()) return false;
  return told.outputs_kept || (results_lay_here(*told.request) && !runs_again(*told.outcome, *job.request));
}

void RestoredJobs::follow_runs(Now now, Effects& out) {
  for (const auto& [id, told] : runs_) {
    const auto* open = entry_of(id);
    const auto* job = open ? origin_.find(open->id) : nullptr;
    const auto store = known_.store_of(told.host);
    if (!job || !store || told.run.epoch <= open->over || !is_followed(told, job->record)) continue;
    const Delegated where{.host = told.host, .host_store = *store, .bid = {}, .started = told.started};
    if (!origin_.follow_former(now, told.run, where, out)) continue;
    out.persist.emplace_back(
        document_of(open_[id] = {.id = id, .over = open->over, .lacks_inputs = open->lacks_inputs}));
    out.events.push_back({.kind = "job_taken_up", .at = now.wall, .job = format_job(self_, id), .site = told.host});
  }
  for (const auto& [id, open] : open_) {
    if (const auto* job = origin_.find(id)) ask_for_state(job->record, out);
  }
}

// Makes the host send the run's state again, since the daemon before the restore may have acknowledged the run's end. A
// Revoke with `if_not_started` does that. It would also take back a queued run, so those runs are skipped.
void RestoredJobs::ask_for_state(const JobRecord& job, Effects& out) const {
  const auto* followed = std::get_if<Delegated>(&job.state);
  if (followed == nullptr) return;
  const auto told = runs_.find(job.id);
  const auto answer = answers_.find(followed->host);
  const bool has_answered = answer != answers_.end() && answer->second.whole;
  if (!followed->started && (told != runs_.end() ? !told->second.started : !has_answered)) return;
  out.send_durable.push_back({followed->host, Revoke{.run = run_key(job),
                                                     .bid = {},
                                                     .mode = RevokeMode::if_not_started,
                                                     .after_restore = true,
                                                     .wants_outputs = results_lay_here(*job.request)}});
}

// Detaches a job from its old run once the job is pending again. From then on, only evidence of later runs matters.
void RestoredJobs::leave_run(const JobId& id, Effects& out) {
  const auto* job = origin_.find(id);
  auto& open = open_.at(id);
  if (!job || !std::holds_alternative<Pending>(job->record.state) || job->record.former->epoch <= open.over) return;
  open.over = job->record.former->epoch;
  out.persist.emplace_back(document_of(open));
  const auto trace = traces_.find(id);
  if (trace != traces_.end() && trace->second.epoch <= open.over && trace->second.source != Trace::Source::final)
    traces_.erase(trace);
  next_ = {};
}

}  // namespace hansa

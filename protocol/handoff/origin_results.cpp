// Origin: fetches the files that runs leave at their hosts.
//
// The last run's files come when the job has ended. A job that runs again is Pending until the files of the run before
// are in its submission folder. That folder is then read again, so the next run finds what it would find at home. If
// the folder does not travel with the job, the files become inputs of the next run instead (hands_files_on).
//
// Invariants: (1) no run is placed while the files of the one before are awaited; (2) OutputsAck leaves only when they
// are home or given up; (3) the job's outcome tells what any of its runs left missing or in conflict.
#include "hansa/types/missing_results.hpp"
#include "hansa/types/mount_path.hpp"
#include "hansa/types/sessions/workspace.hpp"
#include "protocol/handoff/origin.hpp"
#include "protocol/handoff/rules.hpp"

namespace hansa {

static bool writes_back(const JobHome& home, bool ran_at_home) {
  return home.merges_results() && !(home.sees_users_files() && ran_at_home);
}

static bool hands_files_on(const JobRequest& request, bool ran_at_home) {
  return request.hands_files_on() && !(request.home->in_place && ran_at_home);
}

// The missing results that still count if the job runs again. The next run may make a result that this run did not, and
// the checkpoint folder is fetched separately.
static MissingResults lost_for_next_run(const JobRequest& request, MissingResults missing) {
  if (!request.hands_files_on()) return missing;
  missing.count -= std::erase_if(missing.named, [&](const MissingResult& one) {
    return one.why.coded->code == ReasonCode::file_not_made || path_is_within(one.path, request.checkpoint);
  });
  return missing.named.empty() ? MissingResults{} : missing;
}

bool ended_between_runs(const JobRecord& record) {
  const auto& outcome = *std::get<Ended>(record.state).outcome;
  if (record.request->hands_files_on()) return outcome.state != FinalState::completed;
  return record.earlier->epoch == record.epoch || runs_again(outcome, *record.request) ||
         outcome.reason.coded->code == ReasonCode::requeued;
}

// A job that was rebuilt from peers' reports after a restore has only the workspace's label, not its volume. The save
// is still requested: it is refused, and the refusal tells the user where the files are.
static bool had_workspace(const JobRecord& record) {
  return workspace_in(record.request->volumes) != nullptr ||
         (record.former->is_hearsay && std::ranges::count(record.request->resources.labels, workspaces_label) > 0);
}

void Origin::pull_outputs(const Job& job, Effects& out) {
  const auto& record = job.record;
  const auto& earlier = *record.earlier;
  const auto* ended = std::get_if<Ended>(&record.state);
  PullOutputs pull{.run = run_key(record, ended ? record.epoch : earlier.epoch),
                   .host = ended ? ended->host : earlier.host,
                   .outputs = ended ? ended->outcome->outputs : earlier.outputs};
  if (ended != nullptr && ended->outcome->state == FinalState::completed) pull.datasets = *ended->outcome->datasets;
  pull.saves_workspace = had_workspace(record);
  pull.ended_early = ended == nullptr || ended_between_runs(record);
  if (earlier.missed->epoch == pull.run.epoch) pull.remark_on_misses = remark_on_misses_of(record);
  pull.discards = ended != nullptr && is_stopped_for_misses(record) && rule(Rule::stopped_run_is_discarded);
  if (const bool merges = writes_back(*record.request->home, pull.host == self_);
      merges || hands_files_on(*record.request, pull.host == self_)) {
    pull.writes_back = merges;
    pull.request = record.request;
    pull.submitted = record.submitted;
    pull.failed = ended != nullptr && ended->outcome->state == FinalState::failed && !pull.discards;
    pull.missing = ended ? ended->outcome->missing : earlier.missing;
    pull.earlier_remark = *earlier.remark;
  }
  out.staging.emplace_back(std::move(pull));
}

void Origin::step(Now now, const OutputsHome& event, Effects& out) {
  auto* job = find_of(event.run);
  if (!job) return;
  if (job->record.earlier->awaited() && job->record.earlier->epoch == event.run.epoch)
    return earlier_files_home(now, *job, event, out);
  auto* ended = std::get_if<Ended>(&job->record.state);
  if (!ended || job->record.epoch != event.run.epoch) return;
  if (!ended->outputs_home) last_files_home(now, *job, event, out);
  // Without OutputsAck the host keeps the outputs, so the user can still fetch those that are missing here.
  if (event.missing.empty() && !ended->host.empty())
    out.send_durable.push_back({ended->host, OutputsAck{.run = event.run}});
}

void Origin::last_files_home(Now now, Job& job, const OutputsHome& event, Effects& out) {
  auto& ended = std::get<Ended>(job.record.state);
  const bool was_done = is_done(job.record);
  ended.outputs_home = true;
  job.since = now.instant;  // the history time counts from the arrival of the results
  if (!event.datasets.empty()) job.record.request.edit().datasets.edit().made = event.datasets;
  if (!event.remark.empty() || !event.missing.empty() || event.conflicts > 0) {
    auto& outcome = ended.outcome.edit();
    outcome.conflicts += event.conflicts;
    prepend_reason(outcome, event.remark);
    add_missing(outcome, event.missing);
    job.record.reason = outcome.reason;
  }
  commit(now, job, out);
  if (was_done) {
    for (const auto& id : dependencies_.dependents_of(jobs_, job.record.id)) wake(id);
  } else {
    ended_changes_others(job);
  }
}

// --- Of a host that was declared dead -------------------------------------------------------------------------------

MissingResults all_results_lost(const std::string& place, const Reason& why) {
  return {.count = 1, .named = {{"*", quoting({ReasonCode::file_lost, {{"site", place}}}, "why", why)}}};
}

// The jobs that have ended at this host, and whose results are not home. It walks all jobs.
std::vector<JobId> Origin::ended_with_results_at(const SiteName& host) const {
  std::vector<JobId> ids;
  for (const auto& [id, job] : jobs_) {
    const auto* ended = std::get_if<Ended>(&job.record.state);
    if (ended != nullptr && !ended->outputs_home && ended->host == host) ids.push_back(id);
  }
  return ids;
}

// No OutputsAck leaves, so a host that does come back still keeps the results.
void Origin::go_without_results(Now now, Job& job, const MissingResults& missing, Effects& out) {
  out.staging.emplace_back(DropJobFiles{.job = job.record.id, .outputs_only = true});
  last_files_home(now, job, {.run = run_key(job.record), .missing = missing}, out);
}

// --- Of a job that runs again ---------------------------------------------------------------------------------------

// Starts fetching the files that a run left, for the job's next run. Returns false if there are none to wait for. Call
// it before the job becomes Pending, in the same commit.
bool Origin::await_files(Now now, Job& job, const Outcome& outcome, const SiteName& host, Effects& out) {
  const auto& request = *job.record.request;
  if (!writes_back(*request.home, host == self_) && !hands_files_on(request, host == self_) &&
      workspace_in(request.volumes) == nullptr)
    return false;
  auto& earlier = job.record.earlier.edit();
  earlier.missing.add_all(lost_for_next_run(request, outcome.missing));
  if (outcome.outputs.is_zero()) return false;
  earlier.epoch = job.record.epoch;
  earlier.host = host;
  earlier.outputs = outcome.outputs;
  arrivals_.expect(now.instant, job.record.id, true);
  pull_outputs(job, out);
  return true;
}

// Deletes the stored outputs, which would be mistaken for those of the next run. This also ends a running pull.
static void stop_awaiting_files(OriginJob& job, Effects& out) {
  job.record.earlier.edit().outputs = {};
  out.staging.emplace_back(DropJobFiles{.job = run_key(job.record).job, .outputs_only = true});
}

void Origin::earlier_files_home(Now now, Job& job, const OutputsHome& event, Effects& out) {
  auto& earlier = job.record.earlier.edit();
  earlier.missing.add_all(event.missing);
  // The record keeps one remark for all runs: the latest about a conflict, or else the latest of any kind.
  if (event.conflicts > 0 || (earlier.conflicts == 0 && !event.remark.empty())) earlier.remark = event.remark;
  earlier.conflicts += event.conflicts;
  // Changed files show that the run made progress. For a job with a checkpoint, only a new checkpoint shows that.
  if (event.changed_files && job.record.request->checkpoint.empty() && job.record.request->reclaimable.wished)
    job.record.request.edit().reclaimable.runs_in_vain = 0;
  if (event.payload) {
    job.record.request.edit().bundle_bytes = event.bundle_bytes;
    out.persist.emplace_back(PutJobPayload{job.record.id, *event.payload});
  }
  stop_awaiting_files(job, out);
  if (job.record.checkpoint->awaited()) {
    bring_checkpoint(job, out);
  } else {
    arrivals_.erase(job.record.id);
    if (event.missing.empty()) out.send_durable.push_back({earlier.host, OutputsAck{.run = event.run}});
  }
  commit(now, job, out);
}

// A lost run's files matter only if the next run continues from its checkpoint. Otherwise that run makes them again.
void Origin::note_lost_files(Job& job, const SiteName& host) {
  const auto& request = *job.record.request;
  const auto& copy = job.record.checkpoint->copy;
  if (!copy.exists() || copy.epoch != job.record.epoch) return;
  auto& earlier = job.record.earlier.edit();
  if (earlier.conflicts == 0) earlier.remark = Reason(ReasonCode::only_checkpoint_survived, {{"site", host.value}});
  for (const auto& dataset : request.datasets->outputs) {
    if (!path_is_within(dataset.folder, request.checkpoint))
      earlier.missing.add({dataset.folder, {ReasonCode::file_of_run_given_up, {{"site", host.value}}}});
  }
}

void Origin::go_without_files(Job& job, Effects& out) {
  if (!job.record.earlier->awaited()) return;
  auto& earlier = job.record.earlier.edit();
  const auto& request = *job.record.request;
  if (request.hands_files_on() && !request.home->merges_results() && workspace_in(request.volumes) == nullptr) {
    note_lost_files(job, earlier.host);
  } else {
    earlier.missing.add({"*", {ReasonCode::file_of_run_given_up, {{"site", earlier.host.value}}}});
  }
  stop_awaiting_files(job, out);
}

// Adds what earlier runs left to the outcome. Files that are still awaited become the job's outputs and keep coming.
void Origin::add_earlier_runs(Job& job, Ended& ended, Effects& out) {
  auto* earlier = job.record.earlier.if_set();
  if (!earlier) return;
  if (earlier->epoch != job.record.epoch) go_without_files(job, out);
  auto& outcome = ended.outcome.edit();
  if (earlier->awaited()) {
    ended.host = earlier->host;
    ended.outputs_home = false;
    outcome.outputs = std::exchange(earlier->outputs, {});
  }
  outcome.conflicts = earlier->conflicts;
  append_reason(outcome, *earlier->remark);
  add_missing(outcome, std::exchange(earlier->missing, {}));
}

}  // namespace hansa

// Origin: a job that its user changes, or wants to start again under the same number.
#include "protocol/handoff/origin.hpp"

#include <algorithm>

#include "hansa/types/service.hpp"
#include "messages/jobs.hpp"
#include "messages/services.hpp"

namespace hansa {

JobRequest changed(JobRequest request, const JobChange& change) {
  if (change.name) request.name = *change.name;
  if (change.comment) request.home.edit().comment = *change.comment;
  if (change.time_limit) request.resources.time_limit = *change.time_limit;
  if (auto& wishes = request.wishes; change.time_limit && wishes.start_by.known()) {
    const auto limit_ms = *change.time_limit / std::chrono::milliseconds(1);
    wishes.start_by = {std::max<std::int64_t>(1, wishes.deadline.unix_ms - limit_ms)};
  }
  if (change.run_cost_max) request.home.edit().run_cost_max = *change.run_cost_max;
  if (change.pools) {
    request.resources.pools = *change.pools;
    request.resources.home_pools_only = !change.pools->empty();
  }
  if (change.dependencies) request.dependencies = *change.dependencies;
  return request;
}

// A host has its own copy of the request, so a change that concerns the run needs a job that is held and Pending. No
// change is allowed while the job is Awarding, because a repeated Award must equal the first.
Status Origin::update(Now now, const JobId& id, const JobChange& change, Effects& out) {
  if (change.replicas || change.new_replica_avoids) return update_service(now, id, change, out);
  const Error not_held = refusal({ReasonCode::job_not_held, {{"job", format_job(self_, id)}}});
  std::vector<JobId> ids{id};
  for (const auto& task : jobs_.tasks_of(id)) ids.push_back(task.record.id);
  std::erase_if(ids, [&](const JobId& each) {
    const auto& record = find(each)->record;
    return change.needs_hold() ? has_begun(record) : is_final(record);
  });
  for (const auto& each : ids) {
    const auto& record = find(each)->record;
    const bool is_held = record.held && is_pending(record);
    if (std::holds_alternative<Awarding>(record.state) || (change.needs_hold() && !is_held)) return not_held;
  }
  for (const auto& each : ids) update_one(now, *find_own(each), change, out);
  return ids.empty() ? Status(not_held) : success();
}

Status Origin::update_service(Now now, const JobId& id, const JobChange& change, Effects& out) {
  auto& array = *find_own(id);
  auto request = array.record.request;
  if (!is_of_service(*request) || array.record.array->empty() || !is_pending(array.record))
    return not_found({ReasonCode::service_not_found, {{"service", request->home->options->service}}});
  if (change.replicas) {
    array.record.array.edit().parallel_max = *change.replicas;
    save(array, out);
  }
  if (change.new_replica_avoids && may_split(array)) {
    for (const auto& site : *change.new_replica_avoids) request.edit().wishes.excluded.push_back(site);
    split_off(now, array, 1, request, out);
  }
  return success();
}

void Origin::update_one(Now now, Job& job, const JobChange& change, Effects& out) {
  auto& record = job.record;
  for (const auto& singleton : dependencies_.remove_namesake(record)) wake(singleton);
  record.request = changed(*record.request, change);
  if (change.dependencies) record.accepts_results = false;
  if (change.begin_in) {
    const Duration waited = std::chrono::milliseconds(now.wall.unix_ms - record.submitted.unix_ms);
    record.request.edit().begin_after = waited + *change.begin_in;
  }
  if (change.needs_hold()) {
    begins_.erase(record.id);
    begins_.add(now, jobs_, job.record);
  }
  dependencies_.add(jobs_, job.record);
  save(job, out);
  arm(now, job);
  wake(record.id);
}

// As in Slurm, the job runs again even if its run ends by itself before its host hears of this.
Status Origin::requeue(Now now, const JobId& id, Effects& out) {
  auto* job = find_own(id);
  if (job == nullptr) return not_found(ReasonCode::job_forgotten);
  auto* delegated = std::get_if<Delegated>(&job->record.state);
  if (delegated == nullptr || is_stopped_for_misses(job->record))
    return refusal({ReasonCode::job_has_no_run, {{"job", format_job(self_, id)}}});
  if (job->record.former->is_lost) return refusal({ReasonCode::script_gone, {{"job", format_job(self_, id)}}});
  if (delegated->wish == Wish::revoke && !only_doubts_host(job->record)) return success();
  ++job->record.request.edit().home.edit().restarts;
  job->record.earlier.edit().requeue_wished = true;
  ask_back(now, *job, Wish::revoke, out);
  announce(now, *job, "job_requeued", "by its user", out);
  return success();
}

void Origin::confine(const JobId& id, const std::function<void(JobHome&)>& narrow, Effects& out) {
  for (const auto& task : jobs_.tasks_of(id)) confine(task.record.id, narrow, out);
  auto* job = find_own(id);
  if (job == nullptr || is_final(job->record)) return;
  auto home = *job->record.request->home;
  narrow(home);
  if (home == *job->record.request->home) return;
  job->record.request.edit().home = std::move(home);
  save(*job, out);
}

void Origin::drop_payload(const JobId& id, Effects& out) {
  auto* job = find_own(id);
  if (job == nullptr) return;
  job->record.request.edit().home.edit().payload_bytes = 0;
  save(*job, out);
  out.persist.emplace_back(PutJobPayload{id, {}});
  out.staging.emplace_back(DropJobFiles{.job = id, .inputs_only = true});
  touch(id);
}

}  // namespace hansa

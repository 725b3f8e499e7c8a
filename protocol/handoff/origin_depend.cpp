// Origin: when a pending job may be placed, which jobs a start or an end wakes, and how tasks leave their array.
#include <algorithm>

#include "hansa/types/service.hpp"
#include "messages/jobs.hpp"
#include "protocol/handoff/origin.hpp"
#include "protocol/handoff/waiting_tasks.hpp"

namespace hansa {

bool Origin::has_tasks(const JobId& array) const {
  if (array.task != JobId::no_task) return false;
  const auto task = jobs_.upper_bound(array);
  return task != jobs_.end() && task->first.store == array.store && task->first.number == array.number;
}

std::vector<Dependency> Origin::resolve(std::vector<Dependency> dependencies) const {
  for (auto& each : dependencies) {
    if (each.job.store == store_) each.job = resolve(each.job.number, each.job.task).value_or(each.job);
  }
  return dependencies;
}

Status Origin::check_dependencies(const JobRequest& request) const {
  for (const auto& dependency : resolve(request.dependencies)) {
    if (dependency.kind == DependencyKind::singleton || find(dependency.job)) continue;
    if (waits_in_array(*this, dependency.job)) continue;
    return refusal(
        {ReasonCode::dependency_not_found, {{"job", format_job(self_, dependency.job)}, {"site", self_.value}}});
  }
  return success();
}

bool Origin::is_ready(const JobId& id) const {
  const auto* job = find(id);
  if (!job || job->record.held || !job->record.array->empty() || awaited_host(job->record)) return false;
  if (is_withheld(id) || begins_.of(id) || datasets_.keeps_waiting(id)) return false;
  return is_pending(job->record) && dependency_state(*job) == DependencyState::met;
}

ReasonId Origin::waiting_reason(const JobId& id) const {
  const auto* job = find(id);
  if (!job) return ReasonCode::none;
  if (job->record.held) return ReasonCode::held;
  if (const auto withheld = withheld_.find(id); withheld != withheld_.end()) return withheld->second;
  if (job->record.checkpoint->awaited()) return ReasonCode::checkpoint;
  if (job->record.earlier->awaited()) return ReasonCode::staging_out;
  if (begins_.of(id)) return ReasonCode::begin_time;
  return reason_among_jobs(*job);
}

std::vector<ReasonId> Origin::waiting_reasons(const JobId& id) const {
  const auto* job = find(id);
  std::vector<ReasonId> reasons;
  if (!job || !is_pending(job->record)) return reasons;
  const auto add = [&](ReasonId reason) {
    if (reason != ReasonCode::none && std::ranges::count(reasons, reason) == 0) reasons.push_back(reason);
  };
  add(waiting_reason(id));
  if (begins_.of(id)) add(ReasonCode::begin_time);
  add(reason_among_jobs(*job));
  return reasons;
}

ReasonId Origin::reason_among_jobs(const Job& job) const {
  switch (dependency_state(job)) {
    case DependencyState::waiting:
      return ReasonCode::dependency;
    case DependencyState::lacks_results:
      return ReasonCode::dependency_results;
    case DependencyState::never:
      return ReasonCode::dependency_never_satisfied;
    case DependencyState::met:
      return workspace_holder_for(job.record.id) ? ReasonCode::workspace_in_use : ReasonCode::none;
  }
  return ReasonCode::none;
}

// It may be its turn now.
void Origin::wake(const JobId& id) {
  touch(id);
  const auto* waiting = find(id);
  if (waiting == nullptr) return;
  arrays_.wake(waiting->record);
  dependencies_.watch_for_block(waiting->record);
}

void Origin::announce_blocked(Now now, Effects& out) {
  for (const auto& id : dependencies_.take_watched()) {
    auto* job = find_own(id);
    if (job == nullptr || !is_pending(job->record)) continue;
    const bool is_blocked = dependency_state(*job) == DependencyState::never;
    if (is_blocked && !job->told_blocked) announce(now, *job, "job_blocked", "", out);
    job->told_blocked = is_blocked;
  }
}

// A job has started, or has ended without a start: wakes the jobs that waited for that.
void Origin::start_changes_others(Now now, const Job& job) {
  for (const auto& [id, delay] : dependencies_.waiting_for_start(jobs_, job.record.id)) {
    begins_.delay_after(now, id, delay, job.record);
    arm(now, *find_own(id));
    wake(id);
  }
}

// A job is done: wakes the jobs that waited for it, and its array. A task must be saved first, since its array's totals
// decide which jobs wake.
void Origin::ended_changes_others(const Job& job) {
  for (const auto& id : dependencies_.job_done(jobs_, job.record)) wake(id);
  if (const auto* array = find(array_of(job.record.id))) arrays_.wake(array->record);
}

bool Origin::may_split(const Job& array) const {
  const auto& record = array.record;
  if (record.array->empty() || record.held || is_withheld(record.id) || begins_.of(record.id)) return false;
  return dependency_state(array) == DependencyState::met;
}

void Origin::split(Now now, const JobId& id, Effects& out) {
  auto* job = find_own(id);
  if (job == nullptr || is_of_service(*job->record.request) || !may_split(*job)) return;
  const auto is_blocked = [this](const JobId& task) { return dependency_state(*find(task)) == DependencyState::never; };
  const auto count = arrays_.tasks_to_split(jobs_, job->record, options_.array_window, is_blocked);
  if (count > 0) split_off(now, *job, count, job->record.request, out);
}

void Origin::split_off(Now now, Job& array, std::size_t count, const Shared<JobRequest>& request, Effects& out) {
  auto& whole = array.record;
  auto& waiting = whole.array.edit().tasks;
  for (std::size_t i = 0; i < count; ++i) {
    const JobId id{.store = whole.id.store, .number = whole.id.number, .task = waiting[i]};
    const auto& task = add_task(
        now, {.id = id, .accepts_results = whole.accepts_results, .submitted = whole.submitted, .request = request},
        out);
    if (waits_by_task(*request)) {
      dependencies_.add(jobs_, task.record);
      dependencies_.watch_for_block(task.record);
      arrays_.wake(whole);
    }
    touch(id);
  }
  waiting.erase(waiting.begin(), waiting.begin() + static_cast<std::ptrdiff_t>(count));
  save_split(now, array, out);
}

// The array is on disk without the task in the same commit as the task's own record.
Origin::Job* Origin::take_from_array(Now now, const JobId& task, Effects& out) {
  auto* array = find_own(array_of(task));
  if (!array || task.task == JobId::no_task) return nullptr;
  auto& whole = array->record;
  // A service may have started any number of replicas since the backup.
  const bool is_of_live_service = is_of_service(*whole.request) && !whole.array->empty();
  if (!is_of_live_service && std::ranges::count(whole.array->tasks, task.task) == 0) return nullptr;
  auto& job =
      add_task(now, {.id = task, .submitted = whole.submitted, .request = whole.request, .former = whole.former}, out);
  std::erase(whole.array.edit().tasks, task.task);
  save_split(now, *array, out);
  return &job;
}

Origin::Job& Origin::add_task(Now now, JobRecord task, Effects& out) {
  auto& job = jobs_.put(std::move(task), now.instant);
  save(job, out);
  dependencies_.add_namesake(job.record);
  return job;
}

// Some of its tasks have become jobs of their own. With the last one the array itself ends, unless it is a service.
void Origin::save_split(Now now, Job& array, Effects& out) {
  if (const auto& id = array.record.id; is_of_service(*array.record.request)) {
    auto& waiting = array.record.array.edit().tasks;
    waiting = {std::max(task_numbers(id).back() + 1, waiting.empty() ? 0 : waiting.front())};
  }
  if (array.record.array->empty()) {
    array.record.state =
        Ended{.host = {}, .outcome = Outcome{.state = FinalState::completed, .reason = ReasonCode::tasks_split}};
    array.since = now.instant;
    ended_changes_others(array);
  }
  commit(now, array, out);
}

}  // namespace hansa

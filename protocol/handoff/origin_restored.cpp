// Origin: jobs of a restored journal, which may have run since it was copied. RestoredJobs finds out whether they did.
#include <algorithm>

#include "protocol/handoff/origin.hpp"

namespace hansa {

void Origin::withhold(const JobId& id, ReasonId why) {
  auto& reason = withheld_[id];
  if (std::exchange(reason, why) != why) touch(id);
}

void Origin::let_go(const JobId& id) {
  if (withheld_.erase(id) > 0) wake(id);
}

void Origin::end_withheld(Now now, const JobId& id, const Outcome& outcome, Effects& out) {
  auto* job = find_own(id);
  if (!job) job = take_from_array(now, id, out);
  if (!job || !std::holds_alternative<Pending>(job->record.state)) return;
  drop_waiting_tasks(job->record);
  to_ended(now, *job, outcome, {}, out);
}

// The array is on disk without the task in the same commit as the task's own record.
Origin::Job* Origin::take_from_array(Now now, const JobId& task, Effects& out) {
  const JobId array_id{.store = task.store, .number = task.number};
  auto* array = find_own(array_id);
  if (!array || task.task == JobId::no_task) return nullptr;
  const auto& waiting = array->record.array->tasks;
  if (std::find(waiting.begin(), waiting.end(), task.task) == waiting.end()) return nullptr;
  auto& job = jobs_[task];
  job.record = {.id = task, .submitted = array->record.submitted, .request = array->record.request};
  job.since = now.instant;
  save(job, out);
  index_namesake(job);
  ++array_active_[array_id];
  std::erase(array->record.array.edit().tasks, task.task);
  save_split(now, *array, out);
  return &job;
}

}  // namespace hansa

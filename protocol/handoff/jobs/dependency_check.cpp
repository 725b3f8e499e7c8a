#include "protocol/handoff/jobs/dependency_check.hpp"

#include <algorithm>

namespace hansa {

// A job without a submission folder is done before its results are home, but afterok waits for those too.
static DependencyState state_after_ok(const JobRecord& record, const StageCounts& others) {
  if (others.at(JobStage::failed) + others.at(JobStage::failed_away) > 0) return DependencyState::never;
  if (others.before(first_home_stage) > 0) return DependencyState::waiting;
  const bool lacks = others.at(JobStage::completed_lacking) > 0 && !record.accepts_results;
  return lacks ? DependencyState::lacks_results : DependencyState::met;
}

DependencyState DependencyCheck::state_of(const JobRecord& record) const {
  const auto& wanted = record.request->dependencies;
  const bool one_is_enough = !wanted.empty() && wanted.front().alternative;
  auto all = one_is_enough ? DependencyState::never : DependencyState::met;
  for (const auto& dependency : wanted) {
    const auto each = state_of(record, dependency);
    all = one_is_enough ? std::min(all, each) : std::max(all, each);
  }
  return all;
}

DependencyState DependencyCheck::state_of(const JobRecord& record, const Dependency& dependency) const {
  const auto& id = dependency.job;
  if (dependency.kind == DependencyKind::singleton)
    return dependencies.is_first_of_its_name(jobs, record) ? DependencyState::met : DependencyState::waiting;
  if (dependency.same_task && id.task == JobId::no_task && !record.array->empty())
    return DependencyState::met;  // the array is split, and each task waits by itself
  const auto awaited = awaited_by(record, dependency);
  const auto others = jobs.stages_of(awaited);
  if (awaited != id) return state_after_ok(record, others);
  if (others.before(dependency.from_start ? JobStage::running : first_done_stage) > 0) return DependencyState::waiting;
  // A job that has left the history meets every kind of dependency.
  if (dependency.kind == DependencyKind::after_any || (!jobs.contains(id) && !jobs.contains(array_of(id))))
    return DependencyState::met;
  const auto after_ok = state_after_ok(record, others);
  if (dependency.kind == DependencyKind::after_ok) return after_ok;
  return after_ok == DependencyState::never ? DependencyState::met : DependencyState::never;
}

std::optional<JobId> DependencyCheck::lacking_results_for(const JobRecord& record) const {
  for (const auto& dependency : record.request->dependencies) {
    if (state_of(record, dependency) != DependencyState::lacks_results) continue;
    auto id = awaited_by(record, dependency);
    if (const auto& tasks = jobs.totals().tasks_of(id).lacking; !tasks.empty()) id.task = *tasks.begin();
    return jobs.contains(id) ? id : array_of(id);
  }
  return std::nullopt;
}

}  // namespace hansa

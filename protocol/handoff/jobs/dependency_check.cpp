#include "protocol/handoff/jobs/dependency_check.hpp"

#include <algorithm>

#include "hansa/types/missing_results.hpp"

namespace hansa {

// A job without a submission folder is done before its results are home, but afterok waits for those too.
static DependencyState state_after_ok(const JobRecord& record, const JobRecord& other) {
  if (!is_done(other)) return DependencyState::waiting;
  const auto& ended = std::get<Ended>(other.state);
  if (ended.outcome->state != FinalState::completed) return DependencyState::never;
  if (!ended.outputs_home) return DependencyState::waiting;
  return record.accepts_results || !lacks_results(*ended.outcome) ? DependencyState::met
                                                                  : DependencyState::lacks_results;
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
  if (dependency.same_task && id.task == JobId::no_task) {
    if (!record.array->empty()) return DependencyState::met;  // the array is split, and each task waits by itself
    if (record.id.task != JobId::no_task) {
      const auto* other = jobs.get({id.store, id.number, record.id.task});
      if (other == nullptr) other = jobs.get(id);  // the other array's record stands in for a task that has none
      return other != nullptr ? state_after_ok(record, other->record) : DependencyState::met;
    }
  }
  if (!dependency.from_start && arrays.active_tasks(id) > 0) return DependencyState::waiting;
  // An array stands for all its tasks. A task that was not split off waits with its array, and is cancelled with it.
  const auto named = jobs.contains(id) ? id : array_of(id);
  auto after_ok = DependencyState::met;
  for (const auto& other : jobs.with_tasks(named)) {
    if (id.task != JobId::no_task && other.record.id != named) break;
    if (!(dependency.from_start ? has_begun(other.record) : is_done(other.record))) return DependencyState::waiting;
    after_ok = std::max(after_ok, state_after_ok(record, other.record));
  }
  // A job that has left the history meets every kind of dependency.
  if (dependency.kind == DependencyKind::after_any || !jobs.contains(named)) return DependencyState::met;
  if (dependency.kind == DependencyKind::after_ok) return after_ok;
  return after_ok == DependencyState::never ? DependencyState::met : DependencyState::never;
}

std::optional<JobId> DependencyCheck::lacking_results_for(const JobRecord& record) const {
  for (const auto& dependency : record.request->dependencies) {
    if (state_of(record, dependency) != DependencyState::lacks_results) continue;
    auto first = dependency.job;
    if (dependency.same_task && jobs.contains({first.store, first.number, record.id.task})) first.task = record.id.task;
    for (auto other = jobs.lower_bound(first); other != jobs.end(); ++other) {
      if (state_after_ok(record, other->second.record) == DependencyState::lacks_results) return other->first;
    }
  }
  return std::nullopt;
}

}  // namespace hansa

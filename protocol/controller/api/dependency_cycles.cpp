#include "protocol/controller/api/dependency_cycles.hpp"

#include <set>

#include "protocol/controller/api/array_views.hpp"
#include "protocol/handoff/waiting_tasks.hpp"

namespace hansa {
namespace {

// The named job, or the tasks of the named array, if they have not begun. Only their dependencies still matter.
std::vector<const JobRecord*> unstarted_records(const Origin& origin, const JobId& named) {
  if (waits_in_array(origin, named)) return {&origin.find({.store = named.store, .number = named.number})->record};
  std::vector<const JobRecord*> records;
  for (auto each = origin.jobs().lower_bound(named); each != origin.jobs().end(); ++each) {
    if (each->first != named && (named.task != JobId::no_task || !is_task_of(each->first, named))) break;
    if (!has_begun(each->second.record)) records.push_back(&each->second.record);
  }
  return records;
}

}  // namespace

bool would_wait_for_itself(const Origin& origin, const JobId& id, const std::vector<Dependency>& dependencies) {
  std::set<JobId> seen;
  std::vector<JobId> open;
  const auto follow = [&](const std::vector<Dependency>& all, std::int32_t own_task) {
    for (auto each : all) {
      if (each.same_task && each.job.task == JobId::no_task) each.job.task = own_task;
      if (each.kind != DependencyKind::singleton && seen.insert(each.job).second) open.push_back(each.job);
    }
  };
  follow(dependencies, id.task);
  while (!open.empty()) {
    const auto named = open.back();
    open.pop_back();
    for (const auto* record : unstarted_records(origin, named)) {
      if (record->id == id || (id.task == JobId::no_task && is_task_of(record->id, id))) return true;
      follow(record->request->dependencies, named.task != JobId::no_task ? named.task : record->id.task);
    }
  }
  return false;
}

}  // namespace hansa

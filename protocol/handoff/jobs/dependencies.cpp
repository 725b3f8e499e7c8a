#include "protocol/handoff/jobs/dependencies.hpp"

#include <algorithm>

namespace hansa {
namespace {

// FNV-1a.
std::uint64_t name_hash(const JobRequest& request) {
  std::uint64_t hash = 0xcbf29ce484222325;
  for (const auto* text : {&request.user, &request.name}) {
    for (const char c : *text) hash = (hash ^ static_cast<std::uint8_t>(c)) * 0x100000001b3;
    hash = (hash ^ '\n') * 0x100000001b3;
  }
  return request.home->by_namesake ? ~hash : hash;
}

bool has_singleton(const JobRequest& request) {
  return std::ranges::count(request.dependencies, DependencyKind::singleton, &Dependency::kind) > 0;
}

}  // namespace

void Dependencies::add(const JobTable& jobs, const JobRecord& record) {
  for (const auto& dependency : record.request->dependencies) {
    if (dependency.kind != DependencyKind::singleton) dependents_[awaited_by(record, dependency)].insert(record.id);
  }
  if (has_singleton(*record.request) && !std::exchange(knows_singletons_, true)) {
    for (const auto& [id, job] : jobs) add_namesake(job.record);
  }
  add_namesake(record);
}

void Dependencies::add_namesake(const JobRecord& record) {
  if (!knows_singletons_ || is_done(record)) return;
  namesakes_.emplace(name_hash(*record.request), record.id);
  if (has_singleton(*record.request)) singletons_.emplace(name_hash(*record.request), record.id);
}

void Dependencies::forget(const JobId& id) {
  dependents_.erase(id);
  if (id.task == JobId::no_task)  // for an array, also drop the entries of its tasks: some never had a record
    dependents_.erase(dependents_.upper_bound(id),
                      dependents_.lower_bound({.store = id.store, .number = id.number + 1}));
}

void Dependencies::unlist(const JobRecord& record) {
  for (const auto& dependency : record.request->dependencies) {
    const auto list = dependents_.find(awaited_by(record, dependency));
    if (list != dependents_.end() && list->second.erase(record.id) > 0 && list->second.empty()) dependents_.erase(list);
  }
}

std::vector<JobId> Dependencies::dependents_of(const JobTable& jobs, const JobId& id) const {
  std::vector<JobId> woken;
  const auto wake_under = [&](const JobId& key) { std::ranges::copy(listed_under(key), std::back_inserter(woken)); };
  if (id.task != JobId::no_task && jobs.stages_of(array_of(id)).before(first_done_stage) == 0) wake_under(array_of(id));
  wake_under(id);
  std::ranges::for_each(unsplit_tasks_of(jobs, id), wake_under);
  return woken;
}

// Removes a job that is done. Of the singleton jobs with its user and name, wakes those that are now the oldest.
std::vector<JobId> Dependencies::remove_namesake(const JobRecord& record) {
  std::vector<JobId> woken;
  if (!knows_singletons_) return woken;
  const auto hash = name_hash(*record.request);
  namesakes_.erase({hash, record.id});
  singletons_.erase({hash, record.id});
  const auto first = namesakes_.lower_bound({hash, JobId{}});
  if (first == namesakes_.end() || first->first != hash) return woken;
  for (auto waiting = singletons_.lower_bound({hash, JobId{}}); waiting != singletons_.end(); ++waiting) {
    if (waiting->first != hash || waiting->second.number > first->second.number) break;
    woken.push_back(waiting->second);
  }
  return woken;
}

std::vector<JobId> Dependencies::job_done(const JobTable& jobs, const JobRecord& record) {
  unlist(record);
  auto woken = dependents_of(jobs, record.id);
  std::ranges::copy(remove_namesake(record), std::back_inserter(woken));
  return woken;
}

std::vector<std::pair<JobId, Duration>> Dependencies::waiting_for_start(const JobTable& jobs, const JobId& id) const {
  std::vector<std::pair<JobId, Duration>> waiting;
  if (id.task != JobId::no_task && jobs.stages_of(array_of(id)).at(JobStage::waiting) == 0)
    waiting = waiting_for_start(jobs, array_of(id));
  for (const auto& dependent : listed_under(id)) {
    const auto* job = jobs.get(dependent);
    if (job == nullptr || !is_pending(job->record)) continue;
    for (const auto& dependency : job->record.request->dependencies) {
      if (dependency.from_start && dependency.job == id) waiting.emplace_back(dependent, dependency.delay);
    }
  }
  return waiting;
}

// Two names may share a hash, so the names themselves are compared too.
bool Dependencies::is_first_of_its_name(const JobTable& jobs, const JobRecord& record) const {
  const auto hash = name_hash(*record.request);
  for (auto other = namesakes_.lower_bound({hash, JobId{}}); other != namesakes_.end(); ++other) {
    if (other->first != hash || other->second.number >= record.id.number) return true;
    const auto& request = *jobs.at(other->second).record.request;
    if (request.user == record.request->user && request.name == record.request->name) return false;
  }
  return true;
}

bool Dependencies::is_depended_on(const JobTable& jobs, const JobId& id) const {
  const auto waits = [&](const JobId& job) { return jobs.contains(job) && !is_done(jobs.at(job).record); };
  const auto is_awaited = [&](const JobId& key) { return std::ranges::any_of(listed_under(key), waits); };
  if (std::ranges::any_of(unsplit_tasks_of(jobs, id), is_awaited)) return true;
  return is_awaited(id) || (id.task != JobId::no_task && is_awaited(array_of(id)));
}

const std::set<JobId>& Dependencies::listed_under(const JobId& id) const {
  static const std::set<JobId> none;
  const auto found = dependents_.find(id);
  return found == dependents_.end() ? none : found->second;
}

// The tasks of the array that some job waits for, and that have no record. Empty if `array` is itself a task.
std::vector<JobId> Dependencies::unsplit_tasks_of(const JobTable& jobs, const JobId& array) const {
  std::vector<JobId> tasks;
  for (auto each = dependents_.upper_bound(array); each != dependents_.end() && array_of(each->first) == array;
       ++each) {
    if (!jobs.contains(each->first)) tasks.push_back(each->first);
  }
  return tasks;
}

}  // namespace hansa

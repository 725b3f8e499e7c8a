#include "protocol/handoff/jobs/folder_reads.hpp"

#include <algorithm>

#include "hansa/types/job_rights.hpp"

namespace hansa {

// An aftercorr dependency is narrowed to the task of the same number, if the other array has that task.
static void add_dependencies_of(const JobTable& jobs, const JobRecord& record, std::vector<Dependency>& open) {
  for (auto dependency : record.request->dependencies) {
    const JobId task{dependency.job.store, dependency.job.number, record.id.task};
    dependency.same_task = dependency.same_task && task.task != JobId::no_task && jobs.contains(task);
    if (dependency.same_task) dependency.job = task;
    open.push_back(dependency);
  }
}

// The finished jobs with a remote folder that `last` waited for, directly or through each other. Jobs of other people
// are left out, because `last` must not get their results.
static std::vector<std::pair<JobId, Shared<JobHome>>> remote_jobs_before(const JobTable& jobs, const JobRecord& last) {
  std::map<JobId, Shared<JobHome>> found;
  std::set<JobId> followed;
  std::vector<Dependency> open;
  add_dependencies_of(jobs, last, open);
  // The tasks of an array that runs one at a time wait for each other.
  const auto array = jobs.find(array_of(last.id));
  if (array != jobs.end() && array->second.record.array->parallel_max == 1) open.emplace_back().job = array->first;
  while (!open.empty()) {
    const auto named = open.back();
    open.pop_back();
    if (!followed.insert(named.job).second) continue;
    const bool by_name = named.kind == DependencyKind::singleton;
    for (auto other = jobs.lower_bound(named.job); other != jobs.end(); ++other) {
      const auto& request = *other->second.record.request;
      if (by_name ? !(other->first < last.id) : other->first.number != named.job.number) break;
      if (named.same_task && other->first != named.job) break;
      if (by_name && request.name != last.request->name) continue;
      if (!request.home->is_remote || !is_done(other->second.record) || person_of(request) != person_of(*last.request))
        continue;
      found.emplace(other->first, request.home);
      add_dependencies_of(jobs, other->second.record, open);
    }
  }
  std::vector<std::pair<JobId, Shared<JobHome>>> before(found.begin(), found.end());
  for (auto& [id, home] : before) id = run_key(jobs.find(id)->second.record).job;
  return before;
}

// An array's tasks share one copy of the folder, unless a task must see what another task or its last run wrote.
const JobRecord& folder_owner(const JobTable& jobs, const JobRecord& record) {
  const auto* array = jobs.get(array_of(record.id));
  if (array == nullptr || waits_by_task(*record.request) || record.earlier->own_copy) return record;
  return array->record.array->parallel_max == 1 ? record : array->record;
}

bool can_run_in_folder(const JobRequest& request, const SiteName& self) {
  const auto& wishes = request.wishes;
  return request.home->sees_users_files() && std::ranges::count(wishes.excluded, self) == 0 &&
         (wishes.sites.empty() || std::ranges::count(wishes.sites, self) > 0);
}

std::optional<ReadFolder> FolderReads::read(const JobTable& jobs, const JobRecord& record) {
  const auto& owner = folder_owner(jobs, record);
  const auto [waiting, is_new] = waiting_.try_emplace(owner.id);
  waiting->second.insert(record.id);
  if (!is_new) return std::nullopt;
  ReadFolder command{.run = {.job = owner.id}, .home = owner.request->home};
  // Only a job's first run needs the results of the jobs that it waited for; later runs have them already.
  if (command.home->is_remote && !command.home->confined && !owner.earlier->own_copy)
    command.earlier = remote_jobs_before(jobs, owner);
  return command;
}

std::optional<std::set<JobId>> FolderReads::finish(Now now, const JobTable& jobs, const FolderRead& event,
                                                   const Backoff& pause) {
  auto waiting = waiting_.extract(event.job);
  if (outdated_.erase(event.job) > 0) return std::nullopt;
  if (!waiting || !jobs.contains(event.job)) return std::set<JobId>{};
  if (event.problem.empty()) {
    failures_.erase(event.job);
  } else {
    auto& failure = failures_[event.job];
    failure.why = event.problem;
    pauses_.set(event.job, now.instant + pause.after(failure.count++));
  }
  return std::move(waiting.mapped());
}

void FolderReads::outdate(JobRecord& record) {
  if (!record.request->home->sends_users_files()) return;
  record.earlier.edit().own_copy = true;
  record.folder_read = false;
  if (waiting_.contains(record.id)) outdated_.insert(record.id);
}

void FolderReads::forget(const JobId& id) {
  failures_.erase(id);
  pauses_.clear(id);
}

std::vector<JobId> FolderReads::end_pauses(Now now, const JobTable& jobs) {
  std::vector<JobId> woken;
  for (const auto& owner : pauses_.take_due(now.instant)) {
    for (const auto& job : jobs.with_tasks(owner)) {
      if (!has_begun(job.record)) woken.push_back(job.record.id);
    }
  }
  return woken;
}

bool FolderReads::is_reading(const JobTable& jobs, const JobId& id) const {
  const auto* job = jobs.get(id);
  return job != nullptr && waiting_.contains(folder_owner(jobs, job->record).id);
}

bool FolderReads::is_paused(const JobTable& jobs, const JobId& id, const SiteName& self) const {
  const auto* job = pauses_.next() ? jobs.get(id) : nullptr;
  return job != nullptr && pauses_.all().contains(folder_owner(jobs, job->record).id) &&
         can_run_in_folder(*job->record.request, self);
}

Reason FolderReads::problem(const JobTable& jobs, const JobId& id) const {
  const auto* job = failures_.empty() ? nullptr : jobs.get(id);
  const auto failure = job == nullptr ? failures_.end() : failures_.find(folder_owner(jobs, job->record).id);
  return failure == failures_.end() ? Reason() : failure->second.why;
}

}  // namespace hansa

// Origin: when a job's submission folder is read.
//
// A job that runs in the folder itself needs no copy. So the folder is read only when the job is about to be placed
// otherwise. By then the jobs that it waited for have written their results there.
// If the folder can't be read, such a job waits for its own site, and may try again after a pause that doubles.
//
// Invariant: a payload gets the folder's files only between runs. Results are compared with them, and hosts fetch them.
#include <algorithm>

#include "hansa/types/job_rights.hpp"
#include "protocol/handoff/origin.hpp"

namespace hansa {

// Where the other array has a task of that number, aftercorr names only that one.
static void add_dependencies_of(const JobTable& jobs, const JobRecord& record, std::vector<Dependency>& open) {
  for (auto dependency : record.request->dependencies) {
    const JobId task{dependency.job.store, dependency.job.number, record.id.task};
    dependency.same_task = dependency.same_task && task.task != JobId::no_task && jobs.contains(task);
    if (dependency.same_task) dependency.job = task;
    open.push_back(dependency);
  }
}

// Also those that they waited for. Results of another person are not for this job.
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

static Shared<JobRequest> with_mount_volumes(Shared<JobRequest> request, const std::vector<Volume>& read) {
  auto& volumes = request.edit().volumes;
  std::erase_if(volumes, is_mount_volume);
  volumes.insert(volumes.end(), read.begin(), read.end());
  return request;
}

// The tasks of an array share one copy, unless each waits for another task, or one has run before.
const Origin::Job& Origin::folder_owner(const Job& job) const {
  const auto* array = find(array_of(job.record.id));
  return array == nullptr || waits_by_task(*job.record.request) || job.record.earlier->own_copy ||
                 array->record.array->parallel_max == 1
             ? job
             : *array;
}

// A run is over that has changed the folder, or whose files are about to.
void Origin::outdate_folder(Job& job) {
  if (!job.record.request->home->sends_users_files()) return;
  job.record.earlier.edit().own_copy = true;
  job.record.folder_read = false;
  if (folder_waits_.contains(job.record.id)) stale_reads_.insert(job.record.id);
}

bool Origin::folder_is_unread(const JobId& id) const {
  const auto* job = find(id);
  return job != nullptr && job->record.request->home->sends_users_files() && !folder_owner(*job).record.folder_read;
}

bool Origin::awaits_folder(const JobId& id) const {
  const auto* job = find(id);
  return job != nullptr && folder_waits_.contains(folder_owner(*job).record.id);
}

bool Origin::awaits_folder_retry(const JobId& id) const {
  const auto* job = folder_retries_.next() ? find(id) : nullptr;
  return job != nullptr && folder_retries_.all().contains(folder_owner(*job).record.id) &&
         can_run_in_folder(*job->record.request);
}

Reason Origin::folder_problem(const JobId& id) const {
  const auto* job = folder_failures_.empty() ? nullptr : find(id);
  if (job == nullptr) return {};
  const auto failure = folder_failures_.find(folder_owner(*job).record.id);
  return failure == folder_failures_.end() ? Reason() : failure->second.why;
}

void Origin::end_folder_pauses(Now now) {
  for (const auto& owner : folder_retries_.take_due(now.instant)) {
    for (const auto& job : jobs_.with_tasks(owner)) {
      if (!has_begun(job.record)) touch(job.record.id);
    }
  }
}

void Origin::read_folder(const JobId& id, Effects& out) {
  if (awaits_folder_retry(id)) return touch(id);
  if (awaited_host(find(id)->record)) return;
  const auto& owner = folder_owner(*find(id)).record;
  auto& waiting = folder_waits_[owner.id];
  if (waiting.empty()) {
    ReadFolder command{.run = {.job = owner.id}, .home = owner.request->home};
    // A job that has run has their results already.
    if (command.home->is_remote && !command.home->confined && !owner.earlier->own_copy)
      command.earlier = remote_jobs_before(jobs_, owner);
    out.staging.emplace_back(std::move(command));
  }
  waiting.insert(id);
}

// Its start would not notice that the folder is gone.
bool Origin::waits_with_copy(const Job& job) const {
  const auto& home = *job.record.request->home;
  const auto* delegated = std::get_if<Delegated>(&job.record.state);
  return !home.folder_id.empty() && delegated != nullptr && !delegated->started && delegated->host != self_;
}

void Origin::check_folder(const Job& job, Effects& out) const {
  const auto& home = job.record.request->home;
  if (!home->folder_id.empty())
    out.staging.emplace_back(ReadFolder{.run = {.job = job.record.id}, .home = home, .only_checks = true});
}

void Origin::step(Now now, const FolderRead& event, Effects& out) {
  const auto waiting = folder_waits_.extract(event.job);
  auto* owner = find_own(event.job);
  if (stale_reads_.erase(event.job) > 0) return touch(event.job);
  if (!waiting && owner != nullptr && event.problem.code == ReasonCode::folder_gone && host_of(owner->record.state) &&
      !is_final(owner->record) && *host_of(owner->record.state) != self_) {
    add_duty(*owner, out);
    return to_failed(now, *owner, event.problem, out);
  }
  if (!waiting || owner == nullptr) return;
  if (event.problem.empty()) {
    owner->record.folder_read = true;
    out.persist.emplace_back(PutJobPayload{event.job, event.payload});
    save(*owner, out);
    if (!event.volumes.empty()) take_mount_volumes(*owner, event.volumes, out);
    folder_failures_.erase(event.job);
  } else {
    auto& failure = folder_failures_[event.job];
    failure.why = event.problem;
    folder_retries_.set(event.job, now.instant + options_.folder_retry.after(failure.count++));
  }
  for (const auto& id : waiting.mapped()) {
    if (auto* job = find_own(id); job != nullptr && !event.problem.empty())
      go_without_folder(now, *job, event.problem, out);
    touch(id);
  }
}

// The tasks that share the owner's copy share these too.
void Origin::take_mount_volumes(const Job& owner, const std::vector<Volume>& volumes, Effects& out) {
  const auto before = owner.record.request;
  const auto after = with_mount_volumes(before, volumes);
  for (auto& job : jobs_.with_tasks(owner.record.id)) {
    if (&folder_owner(job) != &owner) continue;
    auto& request = job.record.request;
    request = request.same_object(before) ? after : with_mount_volumes(request, volumes);
    save(job, out);
    touch(job.record.id);
  }
}

bool Origin::can_run_in_folder(const JobRequest& request) const {
  const auto& wishes = request.wishes;
  return request.home->sees_users_files() && std::ranges::count(wishes.excluded, self_) == 0 &&
         (wishes.sites.empty() || std::ranges::count(wishes.sites, self_) > 0);
}

// A job that is in no queue fails, unless it can run at this site without a copy.
void Origin::go_without_folder(Now now, Job& job, const Reason& why, Effects& out) {
  if (!is_pending(job.record)) return;
  if (why.code != ReasonCode::folder_gone && can_run_in_folder(*job.record.request)) return;
  const auto reason = quoting(ReasonCode::folder_not_read, "why", why);
  to_failed(now, job, reason, out);
}

void Origin::open_workspaces(Effects& out) {
  for (const auto& id : workspaces_.pass_on([this](const JobId& each) { return is_ready(each); })) {
    const auto& record = find(id)->record;
    out.staging.emplace_back(OpenWorkspace{{id, record.epoch}, record.request});
  }
}

void Origin::step(Now now, const WorkspaceOpened& event, Effects& out) {
  auto* job = find_own(event.job);
  if (job == nullptr || !is_pending(job->record) || !workspaces_.opened_for(event.job)) return;
  if (!event.problem.empty()) return to_failed(now, *job, event.problem, out);
  std::ranges::replace_if(job->record.request.edit().volumes, is_workspace, event.newest);
  if (const auto remark = to_text(event.remark);
      !event.remark.empty() && std::ranges::count(job->record.request->home->options->remarks, remark) == 0)
    job->record.request.edit().home.edit().options.edit().remarks.push_back(remark);
  save(*job, out);
  touch(event.job);
}

// Lets this job have its workspace, although the last run of a job that has ended is not saved yet.
void Origin::give_up_save_before(const JobId& id, Effects& out) {
  const auto holder = workspace_holder_for(id);
  auto* job = holder ? find_own(*holder) : nullptr;
  if (job == nullptr || !is_final(job->record)) return;
  job->record.earlier.edit().save_given_up = true;
  save(*job, out);
  touch(*holder);
}

void Origin::choose_versions(Now now, Effects& out) {
  for (const auto& id : datasets_.take_due()) {
    auto* job = datasets_.keeps_waiting(id) ? find_own(id) : nullptr;
    if (job == nullptr || dependency_state(*job) != DependencyState::met) continue;
    auto chosen = DatasetVersions::choose(jobs_, job->record);
    if (const auto* lacking = std::get_if<Reason>(&chosen)) {
      to_failed(now, *job, *lacking, out);
      continue;
    }
    job->record.request = std::get<JobRequest>(std::move(chosen));
    save(*job, out);
    touch(id);
  }
}

}  // namespace hansa

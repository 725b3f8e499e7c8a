// Origin: writes a job's folder, workspace and data sets into its record before the job is placed.
#include <algorithm>

#include "protocol/handoff/origin.hpp"

namespace hansa {

static Shared<JobRequest> with_mount_volumes(Shared<JobRequest> request, const std::vector<Volume>& read) {
  auto& volumes = request.edit().volumes;
  std::erase_if(volumes, is_mount_volume);
  volumes.insert(volumes.end(), read.begin(), read.end());
  return request;
}

bool Origin::folder_is_unread(const JobId& id) const {
  const auto* job = find(id);
  return job != nullptr && job->record.request->home->sends_users_files() &&
         !folder_owner(jobs_, job->record).folder_read;
}

void Origin::read_folder(const JobId& id, Effects& out) {
  if (awaits_folder_retry(id)) return touch(id);
  const auto& record = find(id)->record;
  if (awaited_host(record)) return;
  if (auto command = folders_.read(jobs_, record)) out.staging.emplace_back(std::move(*command));
}

// Whether the job is queued at another site with a copy of its folder, so that deleting the folder won't stop it.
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
  const auto waiting = folders_.finish(now, jobs_, event, options_.folder_retry);
  if (!waiting) return touch(event.job);
  auto* owner = find_own(event.job);
  if (owner == nullptr) return;
  const bool is_gone = event.problem.code == ReasonCode::folder_gone;
  if (waiting->empty()) {  // this is the answer to check_folder()
    const auto* host = host_of(owner->record.state);
    if (!is_gone || host == nullptr || *host == self_) return;
    add_duty(*owner, out);
    return to_failed(now, *owner, event.problem, out);
  }
  if (event.problem.empty()) {
    owner->record.folder_read = true;
    out.persist.emplace_back(PutJobPayload{event.job, event.payload});
    save(*owner, out);
    if (!event.volumes.empty()) take_mount_volumes(*owner, event.volumes, out);
  }
  for (const auto& id : *waiting) {
    // If the read failed, a pending job fails too, unless the folder still exists and the job can run directly in it.
    auto* job = event.problem.empty() ? nullptr : find_own(id);
    if (job != nullptr && is_pending(job->record) && (is_gone || !can_run_in_folder(*job->record.request, self_)))
      to_failed(now, *job, quoting(ReasonCode::folder_not_read, "why", event.problem), out);
    touch(id);
  }
}

// Puts the volumes of the read-only mounts into the owner's request, and into those of the tasks that share its copy.
void Origin::take_mount_volumes(const Job& owner, const std::vector<Volume>& volumes, Effects& out) {
  const auto before = owner.record.request;
  const auto after = with_mount_volumes(before, volumes);
  for (auto& job : jobs_.with_tasks(owner.record.id)) {
    if (&folder_owner(jobs_, job.record) != &owner.record) continue;
    auto& request = job.record.request;
    request = request.same_object(before) ? after : with_mount_volumes(request, volumes);
    save(job, out);
    touch(job.record.id);
  }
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
    auto chosen = datasets_.choose(jobs_, job->record);
    if (const auto* lacking = std::get_if<Reason>(&chosen)) {
      to_failed(now, *job, *lacking, out);
      continue;
    }
    job->record.request = std::get<Shared<JobRequest>>(std::move(chosen));
    save(*job, out);
    touch(id);
  }
}

}  // namespace hansa

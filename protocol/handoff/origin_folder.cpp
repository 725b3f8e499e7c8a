// Origin: when a job's submission folder is read.
//
// A job that runs in the folder itself needs no copy. So the folder is read only when the job is about to be placed
// otherwise. By then the jobs that it waited for have written their results there.
//
// Invariant: a payload gets the folder's files only between runs. Results are compared with them, and hosts fetch them.
#include <algorithm>

#include "protocol/handoff/origin.hpp"

namespace hansa {

bool is_done(const JobRecord& record) {
  const auto* ended = std::get_if<Ended>(&record.state);
  const auto& request = *record.request;
  return ended != nullptr &&
         (ended->outputs_home || (!request.home->has_folder() && request.datasets->outputs.empty()));
}

// The tasks of an array share one copy, unless each waits for another task, or one has run before.
const Origin::Job& Origin::folder_owner(const Job& job) const {
  const auto* array = find({.store = job.record.id.store, .number = job.record.id.number});
  const bool waits_by_task = std::ranges::any_of(job.record.request->dependencies, &Dependency::same_task);
  return array == nullptr || waits_by_task || job.record.earlier->own_copy || array->record.array->parallel_max == 1
             ? job
             : *array;
}

// A run is over that has changed the folder, or whose files are about to.
void Origin::outdate_folder(Job& job) {
  if (!job.record.request->home->folder_travels()) return;
  job.record.earlier.edit().own_copy = true;
  job.record.folder_read = false;
  if (folder_waits_.contains(job.record.id)) stale_reads_.insert(job.record.id);
}

bool Origin::folder_is_unread(const JobId& id) const {
  const auto* job = find(id);
  return job != nullptr && job->record.request->home->folder_travels() && !folder_owner(*job).record.folder_read;
}

bool Origin::awaits_folder(const JobId& id) const {
  const auto* job = find(id);
  return job != nullptr && folder_waits_.contains(folder_owner(*job).record.id);
}

void Origin::read_folder(const JobId& id, Effects& out) {
  if (awaited_host(find(id)->record)) return;
  const auto& owner = folder_owner(*find(id)).record;
  auto& waiting = folder_waits_[owner.id];
  if (waiting.empty()) {
    out.staging.emplace_back(ReadFolder{.run = {.job = owner.id}, .home = owner.request->home});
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
      !std::holds_alternative<Ended>(owner->record.state) && *host_of(owner->record.state) != self_) {
    add_duty(*owner);
    send_duties(*owner, out);
    return to_ended(now, *owner, {.state = FinalState::failed, .reason = event.problem, .ended = now.wall}, {}, out);
  }
  if (!waiting || owner == nullptr) return;
  if (event.problem.empty()) {
    owner->record.folder_read = true;
    out.persist.emplace_back(PutJobPayload{event.job, event.payload});
    save(*owner, out);
  }
  for (const auto& id : waiting.mapped()) {
    if (auto* job = find_own(id); job != nullptr && !event.problem.empty())
      go_without_folder(now, *job, event.problem, out);
    touch(id);
  }
}

// It stays at home if it can run there without a copy.
void Origin::go_without_folder(Now now, Job& job, const Reason& why, Effects& out) {
  auto& record = job.record;
  if (std::holds_alternative<Ended>(record.state)) return;
  const bool fails_now = why.code == ReasonCode::folder_gone && std::holds_alternative<Pending>(record.state);
  if (record.request->home->in_place && !fails_now) {
    record.request.edit().wishes.sites = {self_};
    save(job, out);
  } else if (std::holds_alternative<Pending>(record.state)) {
    const auto reason = quoting(ReasonCode::folder_not_read, "why", why);
    to_ended(now, job, {.state = FinalState::failed, .reason = reason, .ended = now.wall}, {}, out);
  }
}

}  // namespace hansa

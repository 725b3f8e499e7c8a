// Origin: the jobs of one workspace take turns.
//
// Invariants: (1) of these jobs at most one is placed or awaits its last save; (2) a job is placed only with the
// version that was newest after all earlier runs. Nothing of this is stored: it follows from the jobs' records.
#include "hansa/types/platform_user.hpp"
#include "hansa/types/sessions/workspace.hpp"
#include "protocol/handoff/origin.hpp"

namespace hansa {

bool Origin::awaits_save(const JobRecord& record) {
  if (workspace_in(record.request->volumes) == nullptr) return false;
  const auto* ended = std::get_if<Ended>(&record.state);
  return ended == nullptr ? record.earlier->awaited() : !ended->outputs_home && !record.earlier->save_given_up;
}

// A run that was only queued has saved nothing, so its job moves on without a pause.
void Origin::index_workspace(const JobRecord& record) {
  const auto& request = *record.request;
  const auto* volume = workspace_in(request.volumes);
  if (volume == nullptr) return;
  const bool is_token = request.home->by_token || is_platform_user(request.user);
  const auto key = volume->name + (is_token ? " token " : " local ") + request.user;
  const auto* delegated = std::get_if<Delegated>(&record.state);
  const bool has_ended = is_final(record);
  auto& turns = workspaces_[key];
  turns.waiting.erase(record.id);
  turns.writing.erase(record.id);
  workspace_of_.erase(record.id);
  workspaces_due_.insert(key);
  if (turns.next == record.id && (has_ended || awaits_save(record) || (delegated != nullptr && delegated->started)))
    turns.next.reset();
  if (has_ended && !awaits_save(record)) return;
  const bool waits = is_pending(record) && !awaits_save(record);
  (waits ? turns.waiting : turns.writing).insert(record.id);
  workspace_of_[record.id] = key;
}

bool Origin::lacks_workspace(const JobId& id) const {
  const auto own = workspace_of_.find(id);
  if (own == workspace_of_.end()) return false;
  const auto& turns = workspaces_.at(own->second);
  return turns.next != id || !turns.is_open || !turns.writing.empty();
}

std::optional<JobId> Origin::workspace_holder_for(const JobId& id) const {
  const auto own = workspace_of_.find(id);
  if (own == workspace_of_.end()) return std::nullopt;
  const auto& turns = workspaces_.at(own->second);
  const auto holder = turns.writing.empty() ? turns.next : *turns.writing.begin();
  return holder == id ? std::nullopt : holder;
}

void Origin::pass_workspaces_on(Effects& out) {
  for (const auto& key : std::exchange(workspaces_due_, {})) {
    auto& turns = workspaces_.at(key);
    if (!turns.writing.empty() || (turns.next && is_ready(*turns.next))) continue;
    turns.next.reset();
    turns.is_open = false;
    const auto first = std::ranges::find_if(turns.waiting, [this](const JobId& id) { return is_ready(id); });
    if (first != turns.waiting.end()) {
      const auto& record = find(*first)->record;
      turns.next = record.id;
      out.staging.emplace_back(OpenWorkspace{{record.id, record.epoch}, record.request});
    }
    if (turns.waiting.empty()) workspaces_.erase(key);
  }
}

void Origin::step(Now now, const WorkspaceOpened& event, Effects& out) {
  auto* job = workspace_of_.contains(event.job) ? find_own(event.job) : nullptr;
  if (job == nullptr || !is_pending(job->record)) return;
  auto& turns = workspaces_.at(workspace_of_.at(event.job));
  if (turns.next != event.job || std::exchange(turns.is_open, true)) return;
  if (!event.problem.empty()) return to_failed(now, *job, event.problem, out);
  std::ranges::replace_if(job->record.request.edit().volumes, is_workspace, event.newest);
  if (const auto remark = to_text(event.remark);
      !event.remark.empty() && std::ranges::count(job->record.request->home->options->remarks, remark) == 0)
    job->record.request.edit().home.edit().options.edit().remarks.push_back(remark);
  save(*job, out);
  touch(event.job);
}

// Only of a job that has ended.
void Origin::give_up_save_before(const JobId& id, Effects& out) {
  const auto holder = workspace_holder_for(id);
  auto* job = holder ? find_own(*holder) : nullptr;
  if (job == nullptr || !is_final(job->record)) return;
  job->record.earlier.edit().save_given_up = true;
  save(*job, out);
  touch(*holder);
}

}  // namespace hansa

#include "protocol/handoff/jobs/workspace_turns.hpp"

#include <algorithm>
#include <utility>

#include "hansa/types/platform_user.hpp"

namespace hansa {

// Whether the workspace that the job's last run wrote is still on its way to this site.
static bool awaits_save(const JobRecord& record) {
  const auto* ended = std::get_if<Ended>(&record.state);
  return ended == nullptr ? record.earlier->awaited() : !ended->outputs_home && !record.earlier->save_given_up;
}

// A job keeps its turn if its run leaves a queue without a start, because that run has not changed the workspace.
void WorkspaceTurns::update(const JobRecord& record) {
  const auto& request = *record.request;
  const auto* volume = workspace_in(request.volumes);
  if (volume == nullptr) return;
  const bool is_token = request.home->by_token || is_platform_user(request.user);
  const auto key = volume->name + (is_token ? " token " : " local ") + request.user;
  auto& turns = workspaces_[key];
  turns.waiting.erase(record.id);
  turns.writing.erase(record.id);
  workspace_of_.erase(record.id);
  due_.insert(key);
  if (turns.next == record.id && (has_begun(record) || awaits_save(record))) turns.next.reset();
  if (is_final(record) && !awaits_save(record)) return;
  const bool waits = is_pending(record) && !awaits_save(record);
  (waits ? turns.waiting : turns.writing).insert(record.id);
  workspace_of_[record.id] = key;
}

std::vector<JobId> WorkspaceTurns::pass_on(const std::function<bool(const JobId&)>& is_ready) {
  std::vector<JobId> chosen;
  for (const auto& key : std::exchange(due_, {})) {
    auto& turns = workspaces_.at(key);
    if (!turns.writing.empty() || (turns.next && is_ready(*turns.next))) continue;
    turns.next.reset();
    turns.is_open = false;
    const auto first = std::ranges::find_if(turns.waiting, is_ready);
    if (first != turns.waiting.end()) turns.next = chosen.emplace_back(*first);
    if (turns.waiting.empty()) workspaces_.erase(key);
  }
  return chosen;
}

bool WorkspaceTurns::opened_for(const JobId& id) {
  const auto own = workspace_of_.find(id);
  if (own == workspace_of_.end()) return false;
  auto& turns = workspaces_.at(own->second);
  return turns.next == id && !std::exchange(turns.is_open, true);
}

bool WorkspaceTurns::keeps_waiting(const JobId& id) const {
  const auto own = workspace_of_.find(id);
  if (own == workspace_of_.end()) return false;
  const auto& turns = workspaces_.at(own->second);
  return turns.next != id || !turns.is_open || !turns.writing.empty();
}

std::optional<JobId> WorkspaceTurns::holder_for(const JobId& id) const {
  const auto own = workspace_of_.find(id);
  if (own == workspace_of_.end()) return std::nullopt;
  const auto& turns = workspaces_.at(own->second);
  const auto holder = turns.writing.empty() ? turns.next : *turns.writing.begin();
  return holder == id ? std::nullopt : holder;
}

}  // namespace hansa

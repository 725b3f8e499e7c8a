// Questions about a job that its record alone answers.
#pragma once

#include "hansa/types/records.hpp"
#include "hansa/types/sessions/workspace.hpp"

namespace hansa {

// The id of the array that has this task. Any other id is returned unchanged.
inline JobId array_of(const JobId& task) {
  return {.store = task.store, .number = task.number};
}

inline const SiteName* host_of(const JobState& state) {
  if (const auto* awarding = std::get_if<Awarding>(&state)) return &awarding->host;
  if (const auto* delegated = std::get_if<Delegated>(&state)) return &delegated->host;
  return nullptr;
}

inline bool is_pending(const JobRecord& record) {
  return std::holds_alternative<Pending>(record.state);
}

inline bool is_final(const JobRecord& record) {
  return std::holds_alternative<Ended>(record.state);
}

// Whether the job is Delegated, and its host was asked to stop the run or give it back.
inline bool has_wish(const JobRecord& record) {
  const auto* delegated = std::get_if<Delegated>(&record.state);
  return delegated != nullptr && delegated->wish != Wish::none;
}

// Whether the job's last run does not count, because it missed files of its home (H63).
inline bool is_stopped_for_misses(const JobRecord& record) {
  const auto& missed = *record.earlier->missed;
  return missed.stops && missed.epoch == record.epoch && record.epoch != Epoch{};
}

// Whether the job's run is being revoked only because its host was restored or reset, and not at its user's request.
inline bool only_doubts_host(const JobRecord& record) {
  const auto* delegated = std::get_if<Delegated>(&record.state);
  return delegated != nullptr && delegated->wish == Wish::revoke && !record.cancel_wished &&
         !record.earlier->requeue_wished && !is_stopped_for_misses(record);
}

// Whether the job runs or has ended.
inline bool has_begun(const JobRecord& record) {
  const auto* delegated = std::get_if<Delegated>(&record.state);
  return is_final(record) || (delegated != nullptr && delegated->started);
}

// Whether the job has ended, and later jobs can find what it wrote to its folder, its data sets and its workspace.
inline bool is_done(const JobRecord& record) {
  const auto* ended = std::get_if<Ended>(&record.state);
  const auto& request = *record.request;
  return ended != nullptr &&
         (ended->outputs_home || (!request.home->merges_results() && request.datasets->outputs.empty() &&
                                  workspace_in(request.volumes) == nullptr));
}

// The host of an earlier run whose files or checkpoint the job waits for. Null if it waits for neither.
inline const SiteName* awaited_host(const JobRecord& record) {
  if (record.earlier->awaited()) return &record.earlier->host;
  return record.checkpoint->awaited() ? &record.checkpoint->host : nullptr;
}

inline bool awaits_checkpoint_of(const JobRecord& record, const RunKey& run, const SiteName& host) {
  return record.checkpoint->awaited() && record.checkpoint->epoch == run.epoch && record.checkpoint->host == host;
}

inline bool awaits_files_of(const JobRecord& record, const RunKey& run, const SiteName& host) {
  return record.earlier->awaited() && record.earlier->epoch == run.epoch && record.earlier->host == host;
}

// Whether the job has an aftercorr dependency, by which each task waits for the same task of another array.
inline bool waits_by_task(const JobRequest& request) {
  return std::ranges::any_of(request.dependencies, &Dependency::same_task);
}

// The job that this dependency of the record waits for. With aftercorr, that is the task of the same number.
inline JobId awaited_by(const JobRecord& record, const Dependency& dependency) {
  auto id = dependency.job;
  if (dependency.same_task && id.task == JobId::no_task) id.task = record.id.task;
  return id;
}

}  // namespace hansa

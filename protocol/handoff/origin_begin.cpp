// Origin: jobs that may begin only at a time, or only so long after another has started.
#include <algorithm>

#include "protocol/handoff/origin.hpp"

namespace hansa {
namespace {

WallTime recorded_start(const JobRecord& record) {
  if (const auto* ended = std::get_if<Ended>(&record.state)) return ended->outcome->started;
  const auto* delegated = std::get_if<Delegated>(&record.state);
  return delegated != nullptr ? delegated->started_at : WallTime{};
}

// If the start is not on record, the delay counts from now.
Instant begin_behind(Now now, const Dependency& dependency, const JobRecord& other) {
  const auto start = recorded_start(other);
  if (!start.known()) return now.instant + dependency.delay;
  const Duration since = std::chrono::milliseconds(now.wall.unix_ms - start.unix_ms);
  return now.instant + dependency.delay - since;
}

}  // namespace

// The tasks of an array are split off when it may begin.
void Origin::await_begin(Now now, const Job& job) {
  const auto& record = job.record;
  if (is_final(record) || record.id.task != JobId::no_task) return;
  const auto asked = record.request->begin_after;
  const Duration waited = std::chrono::milliseconds(now.wall.unix_ms - record.submitted.unix_ms);
  if (asked > Duration{0}) begin_not_before(now, record.id, now.instant + std::min(asked, asked - waited));
  for (const auto& dependency : record.request->dependencies) {
    const auto* other = dependency.delay > Duration{0} ? find(dependency.job) : nullptr;
    if (other && has_begun(other->record))
      begin_not_before(now, record.id, begin_behind(now, dependency, other->record));
  }
}

void Origin::begin_not_before(Now now, const JobId& id, Instant at) {
  if (at <= now.instant) return;
  auto& begin = begins_[id];
  begin = std::max(begin, at);
}

void Origin::begin_if_due(Now now, const JobId& id) {
  const auto begin = begins_.find(id);
  if (begin == begins_.end() || now.instant < begin->second) return;
  begins_.erase(begin);
  wake(id);
}

// A job started, or ended without that: those that waited for its start are to be looked at again.
void Origin::start_changes_others(Now now, const Job& job) {
  const auto look_at_those_behind = [&](const JobId& key) {
    const auto found = dependents_.find(key);
    if (found == dependents_.end()) return;
    for (const auto& id : found->second) {
      auto* dependent = find_own(id);
      if (!dependent || !is_pending(dependent->record)) continue;
      for (const auto& dependency : dependent->record.request->dependencies) {
        if (!dependency.from_start || dependency.job != key) continue;
        begin_not_before(now, id, begin_behind(now, dependency, job.record));
        arm(now, *dependent);
        wake(id);
      }
    }
  };
  const auto& id = job.record.id;
  look_at_those_behind(id);
  if (id.task != JobId::no_task) look_at_those_behind(array_of(id));
}

}  // namespace hansa

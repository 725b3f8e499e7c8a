// BeginTimes: the jobs that must not be placed before a certain time.
//
// A request can name that time (--begin), or a delay after the start of another job. The latest of these counts.
// Nothing is stored: after a restart the times follow from the wall times in the records.
#pragma once

#include <algorithm>
#include <map>

#include "protocol/effects.hpp"
#include "protocol/handoff/jobs/job_table.hpp"

namespace hansa {

class BeginTimes {
 public:
  // A task gets no time of its own, because its array is split only after the array's time.
  void add(Now now, const JobTable& jobs, const JobRecord& record) {
    if (is_final(record) || record.id.task != JobId::no_task) return;
    const auto asked = record.request->begin_after;
    if (asked > Duration{0}) postpone(now, record.id, std::min(asked, asked - time_since(now, record.submitted)));
    for (const auto& dependency : record.request->dependencies) {
      const auto* other = dependency.delay > Duration{0} ? jobs.get(dependency.job) : nullptr;
      if (other != nullptr && has_begun(other->record)) delay_after(now, record.id, dependency.delay, other->record);
    }
  }

  // The delay counts from the start of the other job, or from now if that start is not on record.
  void delay_after(Now now, const JobId& id, Duration delay, const JobRecord& other) {
    WallTime start;
    if (const auto* ended = std::get_if<Ended>(&other.state)) start = ended->outcome->started;
    if (const auto* delegated = std::get_if<Delegated>(&other.state)) start = delegated->started_at;
    postpone(now, id, start.known() ? delay - time_since(now, start) : delay);
  }

  // Empty if the job waits for no time. A time that has passed stays until it is erased.
  std::optional<Instant> of(const JobId& id) const {
    const auto found = times_.find(id);
    return found == times_.end() ? std::nullopt : std::optional(found->second);
  }
  void erase(const JobId& id) { times_.erase(id); }

 private:
  static Duration time_since(Now now, WallTime then) {
    return std::chrono::milliseconds(now.wall.unix_ms - then.unix_ms);
  }
  void postpone(Now now, const JobId& id, Duration wait) {
    if (wait > Duration{0}) times_[id] = std::max(times_[id], now.instant + wait);
  }

  friend struct InsideView;
  std::map<JobId, Instant> times_;
};

}  // namespace hansa

// Arrays: decides when the next tasks of an array become jobs of their own, and how many (H17).
//
// A waiting array is one compact record. Origin splits its tasks off, each with an epoch and a host of its own. Only a
// window of them waits for a start at any time, and no more are active than the array allows (%10).
#pragma once

#include <functional>
#include <map>
#include <set>

#include "protocol/handoff/jobs/job_table.hpp"

namespace hansa {

class Arrays {
 public:
  // Makes the job due for a split, if it is an array that still lists tasks.
  void wake(const JobRecord& record) {
    if (!record.array->empty()) due_.insert(record.id);
  }
  void cancel(const JobId& array) { due_.erase(array); }
  bool has_due() const { return !due_.empty(); }
  std::set<JobId> take_due() { return std::exchange(due_, {}); }

  // Call this after each change of a task. The task leaves the window when it starts, ends or is held.
  void count_in_window(const JobTable& jobs, const JobRecord& task);

  // Returns how many tasks to split off now. Tasks that `can_never_start` do not count against `window`.
  std::size_t tasks_to_split(const JobTable& jobs, const JobRecord& array, std::size_t window,
                             const std::function<bool(const JobId&)>& can_never_start);
  void forget(const JobId& array) { windows_.erase(array); }

 private:
  friend struct InsideView;
  std::set<JobId> due_;
  std::map<JobId, std::set<std::int32_t>> windows_;
};

}  // namespace hansa

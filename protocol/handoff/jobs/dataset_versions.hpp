// DatasetVersions: a job gets the version of a data set that the jobs before it have made.
//
// Invariant: a job that awaits a data set is not placed. Its version is chosen once, when its dependencies are met.
#pragma once

#include <set>

#include "protocol/handoff/jobs/job_table.hpp"

namespace hansa {

class DatasetVersions {
 public:
  // Call this after each change of a record. An array awaits nothing: each of its tasks does.
  void update(const JobRecord& record) {
    awaiting_.erase(record.id);
    if (!is_final(record) && record.array->empty() && !record.request->datasets->awaited.empty())
      awaiting_.insert(record.id);
  }
  bool keeps_waiting(const JobId& id) const { return awaiting_.contains(id); }

  // The job's dependencies may be met now, so it becomes due if it awaits a data set.
  void wake(const JobId& id) {
    if (keeps_waiting(id)) due_.insert(id);
  }
  bool has_due() const { return !due_.empty(); }
  std::set<JobId> take_due() { return std::exchange(due_, {}); }

  // Returns the job's request with a version of each awaited data set, or the reason why one has no version.
  static std::variant<JobRequest, Reason> choose(const JobTable& jobs, const JobRecord& record);

 private:
  friend struct InsideView;
  std::set<JobId> awaiting_;
  std::set<JobId> due_;
};

}  // namespace hansa

// DatasetVersions: a job gets the version of a data set that the jobs before it have made.
//
// Invariant: a job that awaits a data set is not placed. Its version is chosen once, when its dependencies are met.
// The search visits all jobs before it. So the tasks of an array share one search, until a job makes another version.
#pragma once

#include <map>
#include <set>

#include "protocol/handoff/jobs/job_table.hpp"

namespace hansa {

class DatasetVersions {
 public:
  // Call this after each change of a record. An array awaits nothing: each of its tasks does.
  void update(const JobRecord& record);
  void forget(const JobId& array) { choices_.erase(array); }
  bool keeps_waiting(const JobId& id) const { return awaiting_.contains(id); }

  // The job's dependencies may be met now, so it becomes due if it awaits a data set.
  void wake(const JobId& id) {
    if (keeps_waiting(id)) due_.insert(id);
  }
  bool has_due() const { return !due_.empty(); }
  std::set<JobId> take_due() { return std::exchange(due_, {}); }

  // Returns the job's request with a version of each awaited data set, or the reason why one has no version.
  std::variant<Shared<JobRequest>, Reason> choose(const JobTable& jobs, const JobRecord& record);

 private:
  struct Choice {
    Shared<JobRequest> asked;
    std::variant<Shared<JobRequest>, Reason> chosen;
  };

  friend struct InsideView;
  std::map<JobId, Choice> choices_;  // by array: what its last task got
  std::set<JobId> awaiting_;
  std::set<JobId> due_;
};

}  // namespace hansa

// Dependencies: which jobs wait for which, so that a start or an end wakes only the jobs that it may concern.
//
// The tasks of an array wake those that wait for the whole array only when all have begun, or all are done.
// A singleton names no job. It waits for its namesakes: the earlier jobs of the same user and name that are not done.
// DependencyCheck says whether a woken job may go on.
#pragma once

#include <map>
#include <set>
#include <vector>

#include "protocol/handoff/jobs/job_table.hpp"

namespace hansa {

class Dependencies {
 public:
  // Lists the job under each job that it waits for, and among its namesakes.
  void add(const JobTable& jobs, const JobRecord& record);
  void add_namesake(const JobRecord& record);
  // For a job that leaves the history.
  void forget(const JobId& id);

  // These three return the jobs to wake. A list may name a job twice.
  std::vector<JobId> dependents_of(const JobTable& jobs, const JobId& id) const;
  std::vector<JobId> remove_namesake(const JobRecord& record);
  std::vector<JobId> job_done(const JobTable& jobs, const JobRecord& record);
  // The pending jobs that wait for this job's start, each with the delay that it wants after that start.
  std::vector<std::pair<JobId, Duration>> waiting_for_start(const JobTable& jobs, const JobId& id) const;

  bool is_first_of_its_name(const JobTable& jobs, const JobRecord& record) const;
  // Whether a job that is not done waits for this job, for its array, or for a task that was never split off it.
  bool is_depended_on(const JobTable& jobs, const JobId& id) const;

  // Notes that the job's user may need a mail that says that a dependency can never be met.
  void watch_for_block(const JobRecord& record) {
    if (!record.request->dependencies.empty() && !record.request->home->mail_types.empty()) watched_.insert(record.id);
  }
  bool has_watched() const { return !watched_.empty(); }
  std::set<JobId> take_watched() { return std::exchange(watched_, {}); }

 private:
  void unlist(const JobRecord& record);
  const std::set<JobId>& listed_under(const JobId& id) const;
  std::vector<JobId> unsplit_tasks_of(const JobTable& jobs, const JobId& array) const;

  friend struct InsideView;
  std::map<JobId, std::set<JobId>> dependents_;           // by the job that they wait for
  std::set<std::pair<std::uint64_t, JobId>> namesakes_;   // all jobs that are not done, by a hash of user and name
  std::set<std::pair<std::uint64_t, JobId>> singletons_;  // those of them that are singletons
  bool knows_singletons_ = false;  // both sets stay empty until the first singleton, which most sites never see
  std::set<JobId> watched_;
};

}  // namespace hansa

// FolderReads: when a job's submission folder is read, and which jobs wait for that.
//
// A job that runs in the folder itself needs no copy. So the folder is read only when the job is about to be placed
// otherwise. By then the jobs that it waited for have written their results there. If the read fails, a job that can
// run in the folder waits for its own site, and may try again after a pause that doubles. A restart ends the pause.
//
// Invariant: a payload gets the folder's files only between runs, because hosts fetch those files, and results are
// compared with them.
#pragma once

#include <map>
#include <set>

#include "protocol/effects.hpp"
#include "protocol/handoff/jobs/job_table.hpp"
#include "protocol/handoff/timers.hpp"

namespace hansa {

// The job whose payload gets the folder's files: this job, or its array if the tasks share one copy.
const JobRecord& folder_owner(const JobTable& jobs, const JobRecord& record);
bool can_run_in_folder(const JobRequest& request, const SiteName& self);

class FolderReads {
 public:
  // Makes the job wait for its folder. Returns the command that reads it, unless a read is under way.
  std::optional<ReadFolder> read(const JobTable& jobs, const JobRecord& record);
  // Ends the read, and returns the jobs that waited for it. Returns nothing if the read is outdated and must be
  // ignored.
  std::optional<std::set<JobId>> finish(Now now, const JobTable& jobs, const FolderRead& event, const Backoff& pause);
  // A run of the job has changed the folder, or its results are about to. The next run needs a new copy.
  void outdate(JobRecord& record);
  void forget(const JobId& id);

  // Returns the jobs that may have waited for a pause that is now over.
  std::vector<JobId> end_pauses(Now now, const JobTable& jobs);
  std::optional<Instant> deadline() const { return pauses_.next(); }

  bool is_reading(const JobTable& jobs, const JobId& id) const;
  // Whether the job is in the pause after a failed read, in which it can start only in the folder itself.
  bool is_paused(const JobTable& jobs, const JobId& id, const SiteName& self) const;
  // Why the last read for this job failed. Empty if it did not fail.
  Reason problem(const JobTable& jobs, const JobId& id) const;

 private:
  struct Failure {
    Reason why;
    std::uint32_t count = 0;
  };

  friend struct InsideView;
  // Each of these is keyed by the folder's owner.
  std::map<JobId, std::set<JobId>> waiting_;
  std::set<JobId> outdated_;  // reads that began before a run changed the folder
  std::map<JobId, Failure> failures_;
  Timers<JobId> pauses_;
};

}  // namespace hansa

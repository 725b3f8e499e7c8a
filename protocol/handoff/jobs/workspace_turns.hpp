// WorkspaceTurns: the jobs of one workspace run one after another.
//
// Invariants: (1) of these jobs at most one is placed or awaits its last save; (2) a job is placed only with the
// version that was newest after all earlier runs. Nothing of this is stored: it follows from the jobs' records.
#pragma once

#include <functional>
#include <map>
#include <set>

#include "protocol/handoff/jobs/job_record.hpp"

namespace hansa {

class WorkspaceTurns {
 public:
  // Call this after each change of a record.
  void update(const JobRecord& record);
  // The job may have become ready, or may no longer be, so pass_on() must look at its workspace.
  void wake(const JobId& id) {
    if (const auto own = workspace_of_.find(id); own != workspace_of_.end()) due_.insert(own->second);
  }
  bool has_due() const { return !due_.empty(); }

  // Gives each free workspace to its oldest job that is ready. Returns those jobs: their workspaces must be opened.
  std::vector<JobId> pass_on(const std::function<bool(const JobId&)>& is_ready);
  // Notes that the workspace is open for this job. False if it is not the job's turn, or if it was open already.
  bool opened_for(const JobId& id);

  // Whether the job has a workspace that is not open for it, and so must not be placed.
  bool keeps_waiting(const JobId& id) const;
  // The other job that has the workspace which this one waits for.
  std::optional<JobId> holder_for(const JobId& id) const;

 private:
  struct Turns {
    std::set<JobId> waiting;
    std::set<JobId> writing;    // jobs that are placed, or whose last run is not saved yet
    std::optional<JobId> next;  // the workspace is being opened for this job, or is open and unchanged
    bool is_open = false;
  };

  friend struct InsideView;
  std::map<std::string, Turns> workspaces_;  // by name and owner
  std::map<JobId, std::string> workspace_of_;
  std::set<std::string> due_;
};

}  // namespace hansa

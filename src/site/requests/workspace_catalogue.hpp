// WorkspaceCatalogue: the workspaces among the data sets. Any thread.
//
// A workspace is stored among the data sets of its user or organisation, under a name that no data set can have. Its
// writer, the run that has it, is stored with it, so that an earlier run's late save is refused even after a restart.
#pragma once

#include "src/site/requests/dataset_catalogue.hpp"
#include "src/site/requests/run_index.hpp"
#include "src/site/staging/volumes/volumes.hpp"

namespace hansa {

class WorkspaceCatalogue final : public staging::WorkspaceVersions {
 public:
  WorkspaceCatalogue(DatasetCatalogue& datasets, const RunIndex& jobs, staging::Volumes* volumes,
                     std::function<WallTime()> clock)
      : datasets_(datasets), jobs_(jobs), volumes_(volumes), clock_(std::move(clock)) {}

  static bool is_workspace_entry(const Dataset& dataset);

  Result<Volume> open(const OpenWorkspace& command) override;
  std::map<RunKey, SiteName> running() const override;
  bool may_save(const RunKey& run) const override;
  Result<Volume> add(const RunKey& run, Volume volume) override;
  bool drop_older_versions(const RunKey& run) override;
  Reason remark_on(const JobRequest& request, const Volume& volume) const override;

  // Marks the workspaces as restored from a backup. Call it before any job starts, with the restored journal's `jobs`.
  Status note_restore(const std::vector<JobRecord>& jobs);

  // Checks a new job's workspace, and fills in its current size for the policy and for quotes.
  Status settle(const Caller& caller, const JobRequest& parent, JobRequest& request) const;
  // Picks the newest version for a job that runs in a copy. Except for a quote, a workspace in use is saved first.
  Status settle_copy(const Caller& caller, const JobRequest& parent, JobRequest& request, bool is_quote) const;
  // Whether the volume belongs only to workspaces of the caller's colleagues, and so must be hidden from the caller.
  bool hides(const Caller& caller, const ContentHash& volume) const;
  std::vector<Workspace> list(const Caller& caller, bool of_organisation) const;
  Status remove(const Caller& caller, const std::string& which, const std::string& owner);
  // Waits until the workspace's newest version holds all that its job has written so far.
  Status save(const Caller& caller, const std::string& name) const;
  // The job that last had the workspace, if that job has ended.
  std::optional<JobId> ended_writer_of(const Caller& caller, const std::string& name) const;
  Status keep_machine(const Caller& caller, const std::string& name, const MachineRecord& machine);

 private:
  // The job that has the workspace, unless that job has ended.
  std::optional<RunIndex::Placed> job_of(const Dataset& entry) const;
  // The job that has the workspace, or the pending job of its dev machine.
  std::optional<JobId> job_that_needs(const Dataset& entry) const;
  Status add_if_missing(const ContentHash& party, const std::string& user, const std::string& entry);
  Result<Volume> newest_for_copy(const Caller& caller, const std::string& name, bool saves_first) const;
  Result<Volume> store(const JobRequest& request, Volume volume, const std::optional<RunKey>& writer);
  // Deletes all but the newest `versions`, and returns whether there were any to delete.
  bool keep_newest(const ContentHash& party, const Dataset& entry, std::size_t versions);
  Status drop(const ContentHash& party, const DatasetChoice& choice);

  DatasetCatalogue& datasets_;
  const RunIndex& jobs_;
  staging::Volumes* volumes_;
  const std::function<WallTime()> clock_;
  std::mutex mutex_;  // held from checking the writer until the change that depends on that check
};

}  // namespace hansa

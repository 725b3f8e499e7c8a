// WorkspaceSaves: at the origin, makes new versions of the workspaces that runs have, here or at any host.
//
// A run has one save at a time, so no earlier save can finish after its last one. An unreachable host is waited for
// until a later run gets the workspace.
//
// Threading: any thread. Contract: docs/contributors/protocol/09-volumes.md.
#pragma once

#include <condition_variable>

#include "src/site/staging/volumes/output_volumes.hpp"
#include "src/site/staging/workspaces/workspace_folder.hpp"

namespace hansa::staging {

class WorkspaceSaves {
 public:
  // Gets the saved volume. Its version is 0 if the run never got its workspace.
  using Done = std::function<void(Result<Volume>)>;

  WorkspaceSaves(const VolumeOptions& options, const VolumeSeams& seams, VolumeStore& users, OutputVolumes& outputs)
      : options_(options), seams_(seams), users_(users), outputs_(outputs) {}

  void open(const OpenWorkspace& command);
  void save_running();
  // Pass `done` for the final save, after the run has ended. It is called once, even after give_up().
  void save(const RunKey& run, const SiteName& host, Done done = {});
  // Waits until the newest version has what the run has written so far. `host` is empty once the run has ended: then
  // it only waits for a save that is under way.
  Status catch_up(const RunKey& run, const SiteName& host, Duration patience);
  void give_up(const RunKey& run);
  // Why the run's latest save failed; empty if it succeeded.
  Reason problem_of(const RunKey& run);
  void on_data(const SiteName& from, const WorkspaceData& data);
  void stop();

 private:
  struct Saving : WorkspacePacker {
    RunKey run;
    SiteName host;
    Volume saved;  // the last saved version, whose chunks need not be fetched again
    // mutex_ guards the members below.
    bool is_busy = false;
    Done done;
    std::uint64_t awaited = 0;  // counts the calls of catch_up()
    std::uint64_t served = 0;   // how many of those calls the latest finished save covers
    std::uint64_t request = 0;
    std::optional<WorkspaceData> answer;
    Reason problem;
  };
  // These two are called under the mutex.
  std::shared_ptr<Saving> saving_of(const RunKey& run, const SiteName& host);
  void begin(const std::shared_ptr<Saving>& saving);
  void work(Saving& saving);
  Result<Volume> save_once(Saving& saving);
  Result<ContentHash> ask_host(Saving& saving);
  void give_up_outdated();

  const VolumeOptions& options_;
  const VolumeSeams& seams_;
  VolumeStore& users_;
  OutputVolumes& outputs_;
  std::mutex mutex_;
  std::condition_variable changed_;
  std::map<RunKey, std::shared_ptr<Saving>> savings_;
  std::atomic<bool> is_stopping_ = false;
  FairWorkers openers_{SharedResource::workspace_openings};
  FairWorkers workers_{SharedResource::workspace_saves};
};

}  // namespace hansa::staging

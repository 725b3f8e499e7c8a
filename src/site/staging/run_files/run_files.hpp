// RunFiles: lets a run's origin list and read the run's files at its host, query its steps, and send it signals.
//
// An adapter reads a run at this site. For a run at another site, a request goes to that host (peer_requests.hpp).
#pragma once

#include <functional>

#include "hansa/types/run_files.hpp"
#include "src/site/staging/run_files/peer_requests.hpp"

namespace hansa::staging {

struct RunFilesOptions {
  SiteName self;
  Duration list_within = std::chrono::seconds(10);        // timeout for a listing; old hosts never answer one
  Duration read_within = std::chrono::minutes(2);         // 4 MiB over a slow link that others use too
  Duration steps_begin_within = std::chrono::seconds(2);  // after this the asker may have given up
};

class RunFiles {
 public:
  using PageAnswer = std::function<void(Result<RunFilePage>)>;
  using SlicesAnswer = std::function<void(Result<FileSlices>)>;
  using StepsAnswer = std::function<void(Result<RunSteps>)>;

  // `directory`, `folders` and `peers` must outlive this object.
  RunFiles(const RunFilesOptions& options, StagingDirectory& directory, RunFolders& folders, PeerRequests& peers,
           AdapterHost& adapters);

  // The caller must have checked that the user may read the run's files. `host` is the site that has the run.
  void list(const RunKey& run, const SiteName& host, const std::vector<std::string>& patterns, const std::string& after,
            PageAnswer answer);
  void read(const RunKey& run, const SiteName& host, const std::vector<FileSlice>& slices, SlicesAnswer answer);
  void steps(const RunKey& run, const SiteName& host, StepsAnswer answer);
  // A host of an older release answers without samples.
  void use(const RunKey& run, const SiteName& host, AnswerTo<RunUse> answer);
  void signal(const RunKey& run, const SiteName& host, const RunSignal& signal, std::function<void(Status)> answer);

  // Requests from peers. Only a run's origin gets answers about that run.
  void on_get(const SiteName& from, const FolderGet& get);
  void on_get(const SiteName& from, const FileGet& get);
  void on_get(const SiteName& from, const StepsGet& get);
  void on_get(const SiteName& from, const SignalSend& get);

 private:
  template <class Get>
  void ask_about_steps(const SiteName& host, const Get& get, StepsAnswer answer);
  // Wraps a request as a task for the adapter steps_.
  template <class Get>
  std::function<StepsData()> work_for(const Get& get);
  template <class Get>
  void ask(const SiteName& host, Get get, Duration within, AnswerTo<BulkMessage> reply);
  // Runs `make` in `adapter`, and sends its result to the peer.
  template <class Get, class Make>
  void serve(const SiteName& from, const Get& get, const Adapter<>& adapter, Make make);

  const RunFilesOptions options_;
  const AdapterTimeout timeout_;  // of work at this site
  StagingDirectory& directory_;
  RunFolders& folders_;
  PeerRequests& peers_;
  Shares asking_{rule_of(SharedResource::file_requests).limits};  // our open requests to hosts
  // Requests of origins, counted until their answers are sent. Requests beyond the share get no answer.
  Shares serving_{rule_of(SharedResource::file_requests).limits};
  const Adapter<> files_;
  const Adapter<> steps_;  // separate from files_, because it may wait for a batch system
};

}  // namespace hansa::staging

// The files of a run while its host keeps them: listed and read by its origin, wherever the run is. Its steps
// and signals to it go the same way.
//
// A run of this site is read by an adapter, one of another site by a request to it (peer_requests.hpp).
#pragma once

#include <functional>

#include "hansa/types/run_files.hpp"
#include "src/site/staging/run_files/peer_requests.hpp"

namespace hansa::staging {

struct RunFilesOptions {
  SiteName self;
  Duration list_within = std::chrono::seconds(10);        // else the host is silent, or too old to know the request
  Duration read_within = std::chrono::minutes(2);         // 4 MiB over a slow link that others use too
  Duration steps_begin_within = std::chrono::seconds(2);  // later, nobody may wait for the answer any more
};

class RunFiles {
 public:
  using PageAnswer = std::function<void(Result<RunFilePage>)>;
  using SlicesAnswer = std::function<void(Result<FileSlices>)>;
  using StepsAnswer = std::function<void(Result<RunSteps>)>;

  // The seams outlive it.
  RunFiles(const RunFilesOptions& options, StagingDirectory& directory, RunFolders& folders, PeerRequests& peers,
           AdapterHost& adapters);

  // For a user who may read them. `host` is where the run is.
  void list(const RunKey& run, const SiteName& host, const std::vector<std::string>& patterns, const std::string& after,
            PageAnswer answer);
  void read(const RunKey& run, const SiteName& host, const std::vector<FileSlice>& slices, SlicesAnswer answer);
  void steps(const RunKey& run, const SiteName& host, StepsAnswer answer);
  // An older host has no samples.
  void use(const RunKey& run, const SiteName& host, AnswerTo<RunUse> answer);
  void signal(const RunKey& run, const SiteName& host, const RunSignal& signal, std::function<void(Status)> answer);

  // From peers. Only the origin of a run is answered about it.
  void on_get(const SiteName& from, const FolderGet& get);
  void on_get(const SiteName& from, const FileGet& get);
  void on_get(const SiteName& from, const StepsGet& get);
  void on_get(const SiteName& from, const SignalSend& get);

 private:
  template <class Get>
  void ask_about_steps(const SiteName& host, const Get& get, StepsAnswer answer);
  // Work for steps_.
  template <class Get>
  std::function<StepsData()> work_for(const Get& get);
  template <class Get>
  void ask(const SiteName& host, Get get, Duration within, AnswerTo<BulkMessage> reply);
  // Sends what `make` makes in the adapter.
  template <class Get, class Make>
  void serve(const SiteName& from, const Get& get, const Adapter<>& adapter, Make make);

  const RunFilesOptions options_;
  const AdapterTimeout timeout_;  // of work at this site
  StagingDirectory& directory_;
  RunFolders& folders_;
  PeerRequests& peers_;
  Shares asking_{rule_of(SharedResource::file_requests).limits};  // of hosts
  // Answers to origins, until they have left. More requests are not answered.
  Shares serving_{rule_of(SharedResource::file_requests).limits};
  const Adapter<> files_;
  const Adapter<> steps_;  // may wait for a batch system, which must hold up no files
};

}  // namespace hansa::staging

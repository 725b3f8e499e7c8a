// The files of a run while its host keeps them: listed and read by its origin, wherever the run is. Its steps
// and signals to it go the same way.
//
// A run of this site is read on a worker, one of another site by a request to it, as with logs (log_reader.hpp). A
// request that is lost fails after a while, and at once when the connection breaks. An answer that the bulk lane has no
// room for is offered again until it has.
#pragma once

#include <functional>
#include <list>
#include <map>
#include <optional>

#include "hansa/types/run_files.hpp"
#include "src/os/event_loop.hpp"
#include "src/staging/seams.hpp"
#include "src/staging/worker_pool.hpp"

namespace hansa::staging {

struct RunFilesOptions {
  SiteName self;
  Duration list_within = std::chrono::seconds(10);  // else the host is silent, or too old to know the request
  Duration read_within = std::chrono::minutes(2);   // 4 MiB over a slow link that others use too
  Duration offer_every = std::chrono::milliseconds(200);
  std::size_t asked_max = 16;    // requests of this site to one host
  std::size_t serving_max = 16;  // answers to one origin until they have left; more requests are not answered
  int workers = 2;
  Duration steps_begin_within = std::chrono::seconds(2);  // later, nobody may wait for the answer any more
};

class RunFiles {
 public:
  using PageAnswer = std::function<void(Result<RunFilePage>)>;
  using SlicesAnswer = std::function<void(Result<FileSlices>)>;
  using StepsAnswer = std::function<void(Result<RunSteps>)>;

  // The seams outlive it.
  RunFiles(const RunFilesOptions& options, StagingDirectory& directory, RunFolders& folders, BulkSender& sender);
  ~RunFiles() { stop(); }

  // For a user who may read them. `host` is where the run is.
  void list(const RunKey& run, const SiteName& host, const std::vector<std::string>& patterns, const std::string& after,
            PageAnswer answer);
  void read(const RunKey& run, const SiteName& host, const std::vector<FileSlice>& slices, SlicesAnswer answer);
  void steps(const RunKey& run, const SiteName& host, StepsAnswer answer);
  void signal(const RunKey& run, const SiteName& host, const RunSignal& signal, std::function<void(Status)> answer);

  // From peers. Only the origin of a run is answered about it.
  void on_get(const SiteName& from, const FolderGet& get);
  void on_get(const SiteName& from, const FileGet& get);
  void on_get(const SiteName& from, const StepsGet& get);
  void on_get(const SiteName& from, const SignalSend& get);
  void on_data(const SiteName& from, StepsData data);
  void on_data(const SiteName& from, FolderData data);
  void on_data(const SiteName& from, FileData data);
  void on_link(const SiteName& peer, bool up);
  void stop();

 private:
  using Reply = std::function<void(Result<BulkMessage>)>;  // the request's answer
  struct Asked {
    SiteName host;
    Instant until;
    Reply reply;
  };
  struct Unsent {
    SiteName to;
    BulkMessage message;
    Instant until;
  };

  template <class Get>
  void ask_about_steps(const SiteName& host, const Get& get, StepsAnswer answer);
  // Work for one of step_workers_.
  template <class Get>
  std::function<StepsData()> work_for(const Get& get);

  // All on the loop's thread.
  std::optional<Instant> tick(Instant now);
  template <class Get>
  void ask(const SiteName& host, Get get, Duration within, Reply reply);
  template <class Data>
  void answered(const SiteName& from, Data data);
  // Reads on a worker what `make` makes, and sends it.
  template <class Get, class Make>
  void serve(const SiteName& from, const Get& get, WorkerPool& workers, Make make);
  bool try_to_send(const Unsent& data, Instant now);
  void served(const SiteName& origin);
  void end_asked(const std::function<bool(const Asked&)>& which, const std::function<Error(const SiteName&)>& why);

  const RunFilesOptions options_;
  StagingDirectory& directory_;
  RunFolders& folders_;
  BulkSender& sender_;
  std::map<std::uint64_t, Asked> asked_;
  std::map<SiteName, std::size_t> serving_;
  std::list<Unsent> unsent_;
  std::uint64_t requests_ = 0;
  WorkerPool workers_;
  WorkerPool step_workers_{4};  // may wait for a batch system, which must hold up no files
  EventLoop loop_;              // last: its thread uses what is above
};

}  // namespace hansa::staging

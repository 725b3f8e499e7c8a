// Port: files that travel. Inputs from the origin to the host's run folder, outputs and logs back.
//
// Threading: commands come from one thread and return at once; work goes on in the adapter's own threads; events go to
// the handler from any thread. Idempotence: a command that comes again resumes by what is missing and answers again.
// Failure: every command but the two drops ends in an event; a transfer whose peer is away is retried without end, and
// its event comes when it is done.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <variant>

#include "hansa/types/bundle.hpp"
#include "hansa/types/ids.hpp"
#include "hansa/types/job.hpp"

namespace hansa {

// Host: bring the run's inputs from its origin into its folder. Answered by InputsReady or InputsFailed.
struct FetchInputs {
  RunKey run;
  SiteName origin;
  EncodedPayload payload;         // attached by the shell: its manifest says what to fetch
  std::string checkpoint{};       // the job's folder for it, which has limits of its own; empty: none
  std::vector<Volume> volumes{};  // brought into the cache first
  bool has_bundle = true;
  bool makes_folder = true;  // false: only fetches, so that a later command can make the folder without the origin
  std::string user{};
  Shared<JobDatasets> datasets{};  // the folders of its output data sets are read whole after the run
  std::string owner{};             // as in JobRoute

  bool operator==(const FetchInputs&) const = default;
};
// Host: the run is over; find its outputs, name them in a manifest, keep them. Answered by OutputsCollected.
struct CollectOutputs {
  RunKey run;
  EncodedPayload payload;  // attached by the shell: its globs say what counts
  std::string checkpoint;  // the folder that the job's next run goes on from; empty: there is no next run
  bool in_place = false;   // the run has written its streams to their files in the submission folder
  SiteName origin{};
  Shared<JobRequest> completed{};  // only of a run that completed and has output data sets
  bool has_workspace = false;
  Shared<JobRequest> continued{};  // only if the run did not complete the job
  WallTime failed_at{};            // only if the run has ended with an error of its own

  bool operator==(const CollectOutputs&) const = default;
};
// Origin: bring a finished run's outputs home. Answered by OutputsHome.
struct PullOutputs {
  RunKey run;
  SiteName host;
  ContentHash outputs;
  Shared<JobRequest> request{};  // if it has a submission folder, the outputs are written there too
  WallTime submitted{};
  // For the lines that Hansa adds to the log in that folder.
  bool failed = false;
  MissingResults missing{};        // as known before the pull
  Reason earlier_remark{};         // on the results of the job's earlier runs
  std::vector<Volume> datasets{};  // by the word of the host
  bool saves_workspace = false;
  bool writes_back = true;   // false if the run worked in its user's own files
  bool ended_early = false;  // the run left work for another
  Reason remark_on_misses{};
  bool discards = false;  // the run was stopped for its misses: it leaves only a log with that remark

  bool operator==(const PullOutputs&) const = default;
};
// Origin: bring home a state of a run's checkpoint folder, and put it among the inputs of the job's next run. While the
// run goes on, a command for a newer state is ignored until the older one is here. Answered by CheckpointHome.
struct BringCheckpoint {
  RunKey run;
  SiteName host;
  ContentHash outputs;  // of a host that names no state: the folder is part of the outputs
  std::string folder;
  EncodedPayload payload;  // attached by the shell: what the job has for inputs so far
  CheckpointState state{};
  bool run_is_over = false;

  bool operator==(const BringCheckpoint&) const = default;
};
// Host: the outputs are home, or nobody wants the run's files any more; stop what goes on for it.
struct DropRunFiles {
  RunKey run;

  bool operator==(const DropRunFiles&) const = default;
};
// Origin: the job's history is over; its bundle and outputs may go.
struct DropJobFiles {
  JobId job;
  bool outputs_only = false;  // the job runs again: only what its earlier runs left may go
  bool inputs_only = false;   // it has ended, and its payload is gone

  bool operator==(const DropJobFiles&) const = default;
};

// Host: the run has started. Look for whole states in its checkpoint folder and keep the newest for its origin, until
// the run's outputs are collected or its files are dropped. Each new state is told by CheckpointMade.
struct WatchCheckpoint {
  RunKey run;
  std::string folder;

  bool operator==(const WatchCheckpoint&) const = default;
};
// Origin: the job has ended; no run needs its checkpoint, or the files that were handed on, any more.
struct DropCheckpoint {
  RunKey run;
  EncodedPayload payload;   // attached by the shell
  bool keeps_copy = false;  // for its user to fetch, since the job ended between two runs

  bool operator==(const DropCheckpoint&) const = default;
};

// Origin: make the job's submission folder and mounts its inputs and volumes. The run has no epoch. Answered by
// FolderRead.
struct ReadFolder {
  RunKey run;
  Shared<JobHome> home;
  EncodedPayload payload;    // attached by the shell
  bool only_checks = false;  // reads nothing, and answers only if the folder is gone from its path
  // Of a remote job: those that it waited for, the oldest first. Their results are not yet in what its user sent.
  std::vector<std::pair<JobId, Shared<JobHome>>> earlier{};

  bool operator==(const ReadFolder&) const = default;
};

// Origin: from now on only later runs of this job save its workspace. Answered by WorkspaceOpened, in order.
struct OpenWorkspace {
  RunKey run;  // with the last epoch that was used
  Shared<JobRequest> request;

  bool operator==(const OpenWorkspace&) const = default;
};

// Origin: read the run's list of misses at its host, and look for those files with the rights of the job's user.
// Answered by MissesChecked.
struct CheckMisses {
  RunKey run;
  SiteName host;
  Shared<JobHome> home;
  std::uint64_t from = 0;   // the list is checked up to this byte
  std::uint64_t until = 0;  // its size, once the run has ended; 0: as far as it goes

  bool operator==(const CheckMisses&) const = default;
};

using StagingCommand =
    std::variant<FetchInputs, CollectOutputs, PullOutputs, BringCheckpoint, DropRunFiles, DropJobFiles, WatchCheckpoint,
                 DropCheckpoint, ReadFolder, OpenWorkspace, CheckMisses>;

struct InputsReady {
  RunKey run;
  bool has_folder = true;  // false only if the command did not ask for it
  bool operator==(const InputsReady&) const = default;
};
// Will never succeed: the origin has the chunk no more, a path would leave the folder, a limit is crossed.
struct InputsFailed {
  RunKey run;
  Reason why;
  bool fails_job = false;  // another host would do no better: its image is bad
  bool operator==(const InputsFailed&) const = default;
};
struct InputsProgress {
  RunKey run;
  std::uint64_t bytes = 0;
  bool operator==(const InputsProgress&) const = default;
};
struct OutputsCollected {
  RunKey run;
  ContentHash outputs;  // of the encoded manifest; zero when there is nothing to fetch
  std::uint64_t bytes = 0;
  MissingResults missing;
  Reason unmatched;  // patterns that matched nothing
  CheckpointState checkpoint;
  std::vector<Volume> datasets{};
  bool operator==(const OutputsCollected&) const = default;
};
struct OutputsHome {
  RunKey run;
  MissingResults missing;  // what the host could not give, or this site not keep
  Reason remark{};         // files that were put beside those of the submission folder
  std::uint64_t conflicts = 0;
  std::vector<Volume> datasets{};           // the new versions
  bool changed_files = false;               // beside its logs, the run left something that a next one finds
  std::optional<EncodedPayload> payload{};  // with the files that the run hands on among its inputs
  std::uint64_t bundle_bytes = 0;           // of those inputs
  bool operator==(const OutputsHome&) const = default;
};

// The files are here, and held by the payload's inputs once that is on record.
struct CheckpointHome {
  RunKey run;
  SiteName host;
  std::optional<EncodedPayload> payload;  // with the checkpoint among its inputs; nothing: there was none to bring
  std::uint64_t bundle_bytes = 0;         // of those inputs
  CheckpointState state;                  // as commanded; of a host that names none, with its bytes alone
  Reason problem;                         // why there was none to bring
  bool operator==(const CheckpointHome&) const = default;
};
struct CheckpointProgress {
  RunKey run;
  std::uint64_t bytes = 0;  // that are here
  bool operator==(const CheckpointProgress&) const = default;
};
struct CheckpointMade {
  RunKey run;
  CheckpointState state;  // it has only a problem when no state has been made for a long time
  bool operator==(const CheckpointMade&) const = default;
};

struct FolderRead {
  JobId job;
  EncodedPayload payload;         // with the files among its inputs
  Reason problem;                 // not empty: why there is none
  std::vector<Volume> volumes{};  // of its read-only mounts
  bool operator==(const FolderRead&) const = default;
};

struct WorkspaceOpened {
  JobId job;
  Volume newest;
  Reason problem{};  // not empty: why it can't be had
  Reason remark{};   // what the job's user must know of this version
  bool operator==(const WorkspaceOpened&) const = default;
};

struct MissesChecked {
  RunKey run;
  std::uint64_t until = 0;              // as commanded
  std::uint64_t reached = 0;            // the list is now checked up to this byte
  std::vector<std::string> files{};     // that exist at home: absolute paths
  std::vector<std::string> settings{};  // likewise, but personal settings and libraries
  bool is_complete = true;              // false: a part of the list is not checked yet
  bool is_lost = false;                 // a part can never be checked
  bool operator==(const MissesChecked&) const = default;
};

using StagingEvent =
    std::variant<InputsReady, InputsFailed, InputsProgress, OutputsCollected, OutputsHome, CheckpointHome,
                 CheckpointProgress, CheckpointMade, FolderRead, WorkspaceOpened, MissesChecked>;

class StagingHandler {
 public:
  virtual ~StagingHandler() = default;
  virtual void on_event(StagingEvent event) = 0;
};

}  // namespace hansa

// Staging, whole: what the daemon makes one of, and hands commands, frames and its users' chunks to.
//
// State lives in files alone (chunks/, owners/, bundles/, outputs/ below the state folder). Open it once the brain has
// its records again: a peer who asks is answered from the directory, and "no such chunk" is final to him.
//
// Threading: every method may be called from any thread and returns at once (keep_inputs writes one small file).
// Events and answers come from staging's own threads and must only be forwarded.
#pragma once

#include <functional>
#include <memory>
#include <vector>

#include "hansa/ports/staging.hpp"
#include "hansa/types/api.hpp"
#include "protocol/wire/bulk_messages.hpp"
#include "src/site/staging/checkpoints/continuation.hpp"
#include "src/site/staging/engine.hpp"
#include "src/site/staging/options.hpp"
#include "src/site/staging/run_files/log_reader.hpp"
#include "src/site/staging/run_files/run_files.hpp"

namespace hansa::staging {

class StagingService {
 public:
  static Result<std::unique_ptr<StagingService>> open(StagingOptions options, StagingSeams seams);
  ~StagingService();

  // The port (hansa/ports/staging.hpp).
  void perform(const StagingCommand& command) { engine_.perform(command); }

  // The bulk lane.
  void on_bulk_frame(const SiteName& from, BulkMessage message);
  void on_link(const SiteName& peer, bool up);

  // Submissions. check_inputs: the manifest is sound and every chunk is here for the uploader; an Error of kind `usage`
  // or `refused` says what is wrong. keep_inputs: before the submission is persisted, so that a job on record has its
  // files; idempotent; ended by DropJobFiles.
  Status check_inputs(const Uploader& uploader, const Manifest& inputs);
  Status keep_inputs(const JobId& job, const Manifest& inputs);
  // The uploader was shown these inputs of a job on record, and may name them in a new job.
  void grant_inputs(const Uploader& uploader, const Manifest& inputs) {
    owners_->grant(uploader.owner(), chunks_of(inputs));
  }

  // After a restart, with everything on record: what is held for others (a drop that a crash swallowed) may go.
  // The users of these jobs own their files again.
  void keep_only(const std::vector<JobId>& jobs, const std::vector<RunKey>& runs);

  // For ApiHandler. put_chunk answers when the chunk is on disk; what missing_chunks does not name is there too.
  void missing_chunks(const Uploader& uploader, const std::vector<ContentHash>& hashes,
                      const std::function<void(Result<std::vector<ContentHash>>)>& answer);
  void put_chunk(const Uploader& uploader, const ContentHash& hash, std::string zstd,
                 std::function<void(Status)> answer);
  void output_manifest(const JobId& job, std::function<void(Result<Manifest>)> answer);
  // Of a job without outputs of a last run.
  void earlier_manifest(const JobId& job, std::function<void(Result<Manifest>)> answer);
  // Of results that are home. Their room is free when it answers.
  void delete_results(const JobId& job, std::function<void(Status)> answer);
  bool are_results_deleted(const JobId& job) const;  // reads the disk
  // For a job that has ended, and whose files are home. `payload` is that of its last run. Reads the disk.
  std::optional<Continuation> continuation_of(const JobId& job, const JobPayload& payload, const EndOfRun& end) const;
  // What the job deleted in its submission folder, while it is kept. Reads the disk.
  Manifest deleted_files(const JobId& job) const;
  // What all runs have left, with the copy of the checkpoint while that is kept. Only of a job that hands its files on,
  // or whose user's command merges the results. This and the next two read the disk.
  Result<Manifest> results_of_all_runs(const JobId& job) const;
  JobPayload as_submitted(const JobId& job, JobPayload payload) const;
  // What the user's command compares the results with.
  Manifest first_inputs(const JobId& job, const JobPayload& payload) const;
  void get_output_chunk(const JobId& job, const ContentHash& hash, std::function<void(Result<std::string>)> answer);
  // `host`: where the run is; empty when nowhere yet.
  void read_log(const LogQuery& query, const SiteName& host, LogAnswer answer);

  // The files of a run where it is or was, while `host` keeps them.
  RunFiles& run_files() { return run_files_; }

  RunVolumes* volumes() const { return volumes_; }

  ChunkStoreTotals totals() const { return chunks_->totals(); }

 private:
  struct Opened {
    std::unique_ptr<ChunkStore> chunks;
    std::unique_ptr<ChunkOwners> owners;
    std::unique_ptr<ManifestBook> bundles;
    std::unique_ptr<ManifestBook> outputs;
    std::unique_ptr<HeldCheckpoints> checkpoints;
  };
  StagingService(StagingOptions options, StagingSeams seams, Opened opened);
  void set_owner(ManifestBook& book, const std::string& holder, const JobId& job);
  Manifest checkpoint_copy(const JobId& job) const;
  Status keep_checkpoint(const JobId& job, const Manifest& inputs);

  const StagingOptions options_;
  StagingDirectory& directory_;
  RunCalls* const calls_;
  RunVolumes* const volumes_;
  const std::unique_ptr<ChunkStore> chunks_;
  const std::unique_ptr<ChunkOwners> owners_;
  const std::unique_ptr<ManifestBook> bundles_;
  const std::unique_ptr<ManifestBook> outputs_;
  const std::unique_ptr<HeldCheckpoints> checkpoints_;
  RecentIndexes<JobId> fetched_;  // outputs that users read
  DiskSync sync_;
  Rights rights_;
  PeerRequests peer_requests_;
  LogReader logs_;
  RunFiles run_files_;
  const Uploads uploads_;
  Shares upload_memory_;
  Engine engine_;
};

}  // namespace hansa::staging

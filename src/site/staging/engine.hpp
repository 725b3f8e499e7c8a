// Engine: hands each command and each frame about chunks to the part of staging that deals with it.
//
//   inputs/       at the origin SubmissionReader packs a submission folder, and MissChecker finds what a run lacked;
//                 at the host InputFetcher lays inputs out
//   results/      at the host ResultCollector lists what a run left; at the origin ResultPuller brings that home
//   checkpoints/  at the host CheckpointWatcher keeps whole states; at the origin CheckpointPuller brings one home
//   transfer/     ChunkServer gives chunks to peers; ChunkReceiver stores those that come
//
// One loop thread owns the state of all parts. Workers do what takes time, and each result comes back to the loop.
//
// Invariants: one event ends each operation that is not dropped; the chunks of an operation are held from before it
// asks which are missing until its files are dropped; at most a window of chunks is in memory.
#pragma once

#include <functional>
#include <optional>

#include "hansa/ports/staging.hpp"
#include "protocol/wire/bulk_messages.hpp"
#include "src/base/os/event_loop.hpp"
#include "src/site/staging/checkpoints/checkpoint_puller.hpp"
#include "src/site/staging/checkpoints/checkpoint_watcher.hpp"
#include "src/site/staging/context.hpp"
#include "src/site/staging/inputs/input_fetcher.hpp"
#include "src/site/staging/inputs/miss_checker.hpp"
#include "src/site/staging/inputs/submission_reader.hpp"
#include "src/site/staging/results/result_collector.hpp"
#include "src/site/staging/results/result_puller.hpp"
#include "src/site/staging/store/chunk_memory.hpp"
#include "src/site/staging/transfer/chunk_receiver.hpp"
#include "src/site/staging/transfer/chunk_server.hpp"

namespace hansa::staging {

class Engine {
 public:
  Engine(const StagingOptions& options, const StagingSeams& seams, Stores stores, LogReader& logs);
  ~Engine() { stop(); }

  void perform(const StagingCommand& command);
  void on_get(const SiteName& from, const ChunkGet& get);
  void on_data(const SiteName& from, ChunkData data) { receiver_.on_data(from, std::move(data)); }
  void on_missing(const SiteName& from, const ChunkMissing& missing);
  void on_link(const SiteName& peer, bool up);

  // Chunks move now, so their buffers are kept for the next ones (ChunkMemory).
  void keep_chunk_memory();
  // Slow work on one chunk, for the service's callers.
  void with_chunk(std::function<void()> work);
  void with_upload(const ShareHolder& holder, std::function<void()> work);
  void stop();

 private:
  void start(const ReadFolder& command) { submission_reader_.start(command); }
  void start(const FetchInputs& command) { input_fetcher_.start(command); }
  void start(const WatchCheckpoint& command) { checkpoint_watcher_.start(command); }
  void start(const CollectOutputs& command) { result_collector_.start(command); }
  void start(const OpenWorkspace& command);
  void start(const CheckMisses& command) { miss_checker_.start(command); }
  void start(const PullOutputs& command);
  void start(const BringCheckpoint& command);
  void start(const DropCheckpoint& command) { checkpoint_puller_.drop(command); }
  void start(const DropRunFiles& command);
  void start(const DropJobFiles& command);
  bool postpone_while_a_pull_ends(const RunKey& run, const StagingCommand& command);

  ChunkListener& listener_of(const TransferKey& transfer);
  std::optional<Instant> tick(Instant now);
  void collect_garbage();
  void look_at_memory(Instant now);

  Workers workers_;
  const Context context_;
  Downloads downloads_;
  Recollector recollector_;
  ChunkReceiver receiver_;
  ChunkServer server_;
  SubmissionReader submission_reader_;
  MissChecker miss_checker_;
  InputFetcher input_fetcher_;
  CheckpointWatcher checkpoint_watcher_;
  ResultCollector result_collector_;
  ResultPuller result_puller_;
  CheckpointPuller checkpoint_puller_;
  std::optional<Instant> garbage_due_;
  ChunkMemory memory_;
  EventLoop loop_;  // last: its thread uses what is above
};

}  // namespace hansa::staging

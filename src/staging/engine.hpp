// The staging of one site at work: commands become events by way of chunks.
//
// One loop thread owns all that changes here (what is under way, what is asked of whom); two pools do what takes time:
// one checks, stores and reads single chunks, the other packs and unpacks whole folders, so that a chunk asked for by a
// peer never waits behind somebody's bundle. Checkpoints are packed by a thread of their own. Each finished piece of
// work comes back to the loop as an event.
//
// An operation is one run's inputs coming, its outputs being collected, or its outputs being pulled. It goes through
// its stages by itself; the same command again, while it is under way, changes nothing, and afterwards starts it again,
// which finds most of the work done. Nothing of it is kept but files: after a restart the daemon gives its commands
// again, and what is missing is what is fetched.
//
// Invariants: one event ends each operation that is not dropped; the chunks of an operation are held from before it
// asks which are missing until its files are dropped; at most a window of chunks is in memory.
#pragma once

#include <array>
#include <atomic>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "hansa/ports/staging.hpp"
#include "hansa/types/reason.hpp"
#include "protocol/wire/bulk_messages.hpp"
#include "src/bundle/unpack.hpp"
#include "src/staging/checkpoints/checkpoint_watch.hpp"
#include "src/staging/checkpoints/held_checkpoints.hpp"
#include "src/staging/clock.hpp"
#include "src/staging/event_loop.hpp"
#include "src/staging/options.hpp"
#include "src/staging/results/collect.hpp"
#include "src/staging/results/recollect.hpp"
#include "src/staging/seams.hpp"
#include "src/staging/store/chunk_memory.hpp"
#include "src/staging/store/chunk_store.hpp"
#include "src/staging/store/disk_sync.hpp"
#include "src/staging/store/manifest_book.hpp"
#include "src/staging/transfer/downloads.hpp"
#include "src/staging/transfer/recently_sent.hpp"
#include "src/staging/transfer/rights.hpp"
#include "src/staging/worker_pool.hpp"

namespace hansa::staging {

struct EngineParts {
  ChunkStore& chunks;
  ManifestBook& bundles;  // what is held for runs and jobs, by purpose
  ManifestBook& outputs;  // what came home, by job
  Rights& rights;
  DiskSync& sync;
  HeldCheckpoints& checkpoints;
};

class Engine {
 public:
  Engine(const StagingOptions& options, const StagingSeams& seams, EngineParts parts);
  ~Engine() { stop(); }

  void perform(const StagingCommand& command);
  void on_get(const SiteName& from, const ChunkGet& get);
  void on_data(const SiteName& from, ChunkData data);
  void on_missing(const SiteName& from, const ChunkMissing& missing);
  void on_link(const SiteName& peer, bool up);

  // Slow work on one chunk, for the service's callers.
  void with_chunk(std::function<void()> work);
  void stop();

 private:
  enum class Kind : std::uint8_t { fetch, collect, pull };
  using Key = std::pair<RunKey, Kind>;
  using Missing = std::vector<ContentHash>;
  struct Operation {
    Kind kind = Kind::fetch;
    RunKey run;
    SiteName peer;
    ContentHash outputs;     // pull
    std::string folder;      // the job's checkpoint; a pull that has one brings that alone
    EncodedPayload payload;  // fetch, and pull of a checkpoint
    CheckpointState state;   // pull of a checkpoint, and collect
    ManifestEntry list;      // pull of a checkpoint
    Manifest manifest;       // once known
    bool has_manifest = false;
    std::shared_ptr<CheckpointWatch> watch;  // collect
    std::uint64_t bytes_here = 0;            // fetch, and pull of a checkpoint
    Instant told{};                          // … when progress was last said
    int rounds = 0;                          // fetch: how often a chunk went bad between coming and being laid out
    Unpacking layout;                        // fetch: how far it is
    bool arrivals = false;                   // fetch: chunks came while a worker laid out those before
    ChunkSizes unread;                       // fetch: chunks that came and are not laid out yet
    std::set<ContentHash> read;          // fetch: those that are; a worker may be faster than the news of their coming
    std::optional<std::string> failure;  // fetch: why it fails as soon as the worker is done
    bool working = false;                // a worker has it; only that worker touches manifest and layout
    std::atomic<bool> cancelled{false};

    std::string problem;                      // pull of a checkpoint: why there is none
    MissingResults missing;                   // pull
    std::map<ContentHash, std::string> lost;  // pull: chunks that can't be had, and why, as MissingResult has it
    std::map<ContentHash, int> unstored;      // pull: how often this site's disk failed to take a chunk
    int disk_failures = 0;                    // collect, pull: the most often for one of them

    Shared<JobRequest> request;  // pull into a submission folder
    WallTime submitted;
    std::string remark;
  };
  using Op = std::shared_ptr<Operation>;
  class StoreSink;
  class StoreSource;

  // Inputs (engine_inputs.cpp)
  void start(const FetchInputs& command);
  void plan_inputs(const Op& op);
  Result<Missing> plan_fetch(Operation& op);
  Missing missing_of(const Manifest& manifest);
  void fetch_or_lay_out(const Op& op, const Missing& missing);
  void lay_out(const Op& op);
  Result<bool> unpack_inputs(const Op& op, bool all_came);
  void chunk_read(const Op& op, const ContentHash& hash);
  void count_backlog(const Op& op);
  void laid_out(const Op& op, const Result<bool>& done);
  void lay_out_again(const Op& op, const std::string& problem);
  void fail_inputs(const Op& op, const std::string& why);
  void tell_progress(const Op& op, std::size_t bytes);

  // Outputs (engine_outputs.cpp)
  void start(const CollectOutputs& command);
  Result<Collected> collect(Operation& op, const CollectOutputs& command);
  Status hold_outputs(const Operation& op, const std::string& checkpoint, Collected& found);
  void run_collect(const Op& op, const CollectOutputs& command);
  void collected(const Op& op, const CollectOutputs& command, const Result<Collected>& result);
  void start(const PullOutputs& command);
  void load_manifest(const Op& op);
  Result<Missing> plan_pull(Operation& op);
  void planned_pull(const Op& op, const Result<Missing>& missing);
  static bool may_pass(Operation& op, const Error& error);
  static void lose(Operation& op, const ContentHash& hash, const std::string& why);
  void leave_out_lost(Operation& op);
  WantedOutputs wanted_by(const JobId& job) const;
  void bring_home(const Op& op);
  Status keep_outputs(Operation& op);
  bool take_earlier_outputs(Operation& op);
  void kept(const Op& op, const Status& status);
  void outputs_home(const Op& op);
  void start(const DropRunFiles& command);
  void start(const DropJobFiles& command);

  // Submission folders (engine_folder.cpp)
  void start(const ReadFolder& command);
  Result<EncodedPayload> read_folder(const ReadFolder& command, std::vector<ContentHash>& chunks);
  void write_to_folder(const Op& op);
  WorkerPool& folder_worker(const std::string& account);

  // Checkpoints at the host (engine_watch.cpp)
  void start(const WatchCheckpoint& command);
  std::shared_ptr<CheckpointWatch> make_watch(const RunKey& run, const std::string& folder);
  void look_later(const RunKey& run, Duration wait);
  void look_at_checkpoint(const RunKey& run, const std::shared_ptr<CheckpointWatch>& watch);
  Result<CheckpointState> keep_state(const RunKey& run, CheckpointWatch& watch, const WholeState& whole);
  Result<CheckpointState> hold_state(const RunKey& run, CheckpointWatch& watch, const WholeState& whole);
  void checkpoint_asked_for(const ChunkGet& get);
  std::shared_ptr<CheckpointWatch> end_watch(const RunKey& run);
  void drop_states(const RunKey& run);
  CheckpointState collect_checkpoint(Operation& op, const std::string& folder);
  Status add_to_outputs(const std::string& folder, const Manifest& state, Collected& found);
  Status list_outputs(Manifest outputs, Collected& found);

  // Checkpoints at the origin, and among inputs (engine_checkpoint.cpp)
  struct NextInputs {
    EncodedPayload payload;
    std::uint64_t bytes = 0;
  };
  void start(const BringCheckpoint& command);
  void start(const DropCheckpoint& command);
  void drop_arrivals(const JobId& job, const RunKey& but);
  void drop_checkpoints(const JobId& job);
  Result<Missing> plan_checkpoint(Operation& op);
  Result<Manifest> checkpoint_in_outputs(const Operation& op);
  void tell_checkpoint_progress(const Op& op, std::size_t bytes);
  void bring_checkpoint_home(const Op& op);
  Result<NextInputs> next_inputs(const Operation& op) const;
  void checkpoint_home(const Op& op, const std::optional<NextInputs>& inputs);
  BundleLimits limits_of_inputs(const Operation& op) const;
  Status complete_inputs(Operation& op);
  static std::uint64_t bytes_without(const Manifest& manifest, const std::set<ContentHash>& absent);

  // Chunks (engine_chunks.cpp)
  struct Fetched {
    SiteName from;
    std::shared_ptr<ChunkData> data;
    std::size_t readers = 0;
  };
  void want(const Op& op, const Missing& missing);
  Instant store_gathered(Instant now);
  void store(std::vector<Fetched> fetched);
  void chunk_stored(const SiteName& from, const ContentHash& hash, const Result<std::size_t>& stored);
  void chunk_here(const ContentHash& hash, std::size_t bytes);
  void not_stored(const ContentHash& hash, const Error& why);
  void chunk_lost(const TransferKey& transfer, const ContentHash& hash, const std::string& why);
  void do_without(const TransferKey& transfer, const ContentHash& hash, const Reason& why);
  void complete(const Op& op);
  void serve(const SiteName& from, const ChunkGet& get);
  void not_read(const SiteName& from, const ChunkGet& get, const std::string& why);

  // All (engine.cpp)
  std::size_t readers_of(const ContentHash& hash) const;
  std::optional<Instant> tick(Instant now);
  Op begin(Kind kind, const RunKey& run, const SiteName& peer);
  template <class Command, class IsInTheWay>
  Op begin_pull(const Command& command, IsInTheWay is_in_the_way);
  Op find(const TransferKey& transfer) const;
  void end(const Op& op);
  void drop(const Key& key);
  // Work on a worker, then `then(result)` on the loop; not if the operation was dropped meanwhile.
  template <class Work, class Then>
  void in_background(const Op& op, Work work, Then then, WorkerPool* workers = nullptr);
  // Not if the operation is dropped meanwhile.
  void retry(const Op& op, std::function<void()> event);
  bool is_here(const Operation& op) const { return op.peer == options_.self; }
  // For files that this site is about to be the only one to have: `then`, once they are on disk. What the disk lost is
  // fetched again first. `outputs_of`: as in FilesToSync.
  void make_durable(const Op& op, const std::string& outputs_of, std::function<void()> then);

  const StagingOptions& options_;
  const StagingSeams seams_;
  const EngineParts parts_;
  std::atomic<std::uint64_t> queued_bytes_{0};  // of chunks that came and wait to be stored
  Downloads downloads_;
  std::vector<Fetched> gathered_;  // whole chunks, to be hashed together
  Instant gathered_since_;
  std::map<Key, Op> operations_;
  std::map<RunKey, std::shared_ptr<CheckpointWatch>> watches_;
  std::multimap<Instant, std::function<void()>> delayed_;
  std::map<SiteName, std::size_t> serving_;  // answers being prepared
  std::map<ContentHash, int> unread_;        // chunks that this site's disk failed to read, and how often
  RecentlySent sent_;
  Recollector recollector_;
  std::optional<Instant> garbage_due_;
  ChunkMemory memory_;
  WorkerPool chunk_workers_;
  WorkerPool file_workers_;
  std::unique_ptr<WorkerPool> checkpoint_worker_;              // once there is a checkpoint to look at
  std::array<std::unique_ptr<WorkerPool>, 8> folder_workers_;  // each once it has work
  EventLoop loop_;                                             // last: its thread uses what is above
};

// A disk that fails, unlike a full one, is given up after so many tries, and what it did not take is named as missing.
inline constexpr int disk_failures_max = 5;

// One pull a run. What is in the way is given up: its chunks that came are found again.
template <class Command, class IsInTheWay>
Engine::Op Engine::begin_pull(const Command& command, IsInTheWay is_in_the_way) {
  const Key key{command.run, Kind::pull};
  auto other = operations_.find(key);
  if (other != operations_.end() && !other->second->cancelled && is_in_the_way(*other->second)) drop(key);
  other = operations_.find(key);
  if (other == operations_.end() || !other->second->cancelled) return begin(Kind::pull, command.run, command.host);
  constexpr auto worker_ends = std::chrono::milliseconds(20);
  delayed_.emplace(boot_now() + worker_ends, [this, command] { start(command); });
  return nullptr;
}

template <class Work, class Then>
void Engine::in_background(const Op& op, Work work, Then then, WorkerPool* workers) {
  op->working = true;
  (workers != nullptr ? *workers : file_workers_)
      .submit([this, op, work = std::move(work), then = std::move(then)]() mutable {
        auto result = work();
        loop_.post([this, op, then = std::move(then), result = std::move(result)]() mutable {
          op->working = false;
          if (op->cancelled) {
            end(op);
          } else {
            then(std::move(result));
          }
        });
      });
}

}  // namespace hansa::staging

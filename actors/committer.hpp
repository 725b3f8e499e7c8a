// Committer: batches on their way to the disk, in the order in which they were decided, by whichever thread is there.
//
// Problem: where a sync takes a tenth of a millisecond, waking another thread to make it takes as long again. Idea: the
// brain commits what it decided itself when nothing else waits for it and the disk has been quick of late; otherwise
// the store's thread does, with all that has come together meanwhile, while the brain goes on.
// Invariants: (1) one commit at a time, batches in order; (2) the brain never waits for another thread's commit;
// (3) what met a full disk goes first once there is room.
#pragma once

#include <atomic>
#include <cstddef>
#include <mutex>
#include <vector>

#include "actors/site.hpp"
#include "protocol/perform.hpp"
#include "src/site/store/commit_queue.hpp"

namespace hansa {

class Committer {
 public:
  enum class Outcome { idle, committed, disk_full, failed };
  struct Done {
    Outcome outcome = Outcome::idle;
    BatchNumber through;  // when committed: everything up to here is on disk
  };

  explicit Committer(SitePorts ports) : ports_(std::move(ports)) {}

  void append(BatchNumber batch, std::vector<StoreRecord> records);
  bool has_waiting() const;
  // Of the last commit: the machine is busy, or its disk is slow.
  bool was_slow() const { return was_slow_; }

  // One group. A store that failed stays failed.
  Done commit();
  // The same from the brain's thread, when it is likely to be quick; idle: left to the store's thread.
  Done commit_at_once();

  // Asked now and then. True once in each quiet spell: nothing was written since it was last asked, and the store
  // rests.
  bool rest();

 private:
  // Commits that usually take longer than this are worth another thread: so long may others wait for the brain.
  static constexpr Duration quick = std::chrono::milliseconds(1);
  // What counts for "usually"; one that takes long among many is no reason to wake a thread for each.
  static constexpr int commits_watched = 16;
  // More records than these take their time, however quick the disk is.
  static constexpr std::size_t records_at_once_max = 64;

  SitePorts ports_;
  mutable std::mutex queue_mutex_;
  CommitQueue queue_;
  std::size_t records_waiting_ = 0;
  std::mutex commit_mutex_;                   // before the other, where both are taken
  Duration usual_ = commits_watched * quick;  // a moving mean of how long commits take
  std::atomic<bool> was_slow_ = false;
  bool failed_ = false;
  enum class Spell { busy, quiet, resting } spell_ = Spell::busy;

  Done commit_group();
  Result<CommitResult> write(const std::vector<StoreRecord>& records);
  bool keep_files(const std::vector<StoreRecord>& records);
};

}  // namespace hansa

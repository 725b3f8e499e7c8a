// CheckpointShards: joins the checkpoint folders of a run's pods into one checkpoint.
//
// Problem: each rank writes its shard in its own pod, and a pod can vanish at any moment. Idea: the daemon keeps each
// pod's last state in a separate folder, and each new state begins a round. If all pods confirm in that round that they
// are unchanged, the states existed at the same moment. Only then are they hard-linked into the run's checkpoint.
//
// Threading: any thread, but one at a time for each pod.
#pragma once

#include <atomic>
#include <map>
#include <mutex>
#include <string>
#include <vector>

#include "hansa/types/result.hpp"
#include "src/backends/kubernetes/shard_size.hpp"
#include "src/node/channel/channel.hpp"

namespace hansa::kubernetes {

// Normalises the path: "./state/" becomes "state". Empty if the checkpoint is the job's folder itself.
std::string plain_checkpoint_path(const std::string& checkpoint);

// Swaps the folder `state` with the run's checkpoint folder. On failure, returns false and sets errno.
bool exchange_checkpoint(const std::string& run_folder, const std::string& checkpoint, const std::string& state);

class CheckpointShards {
 public:
  CheckpointShards(std::string run_folder, std::string checkpoint, std::size_t pods);

  // Pulls a pod's state, and keeps it if the pod then confirms that its files did not change during the transfer.
  bool take(std::size_t pod, Channel& channel, std::uint64_t free_bytes_min);
  // The round that the pods should confirm now, or 0 if none is due. Never blocks.
  std::int64_t round_due(std::int64_t now_us) const;
  void note_idle(std::size_t pod, bool is_idle) { shards_[pod].is_idle = is_idle; }
  Status confirm(std::size_t pod, std::int64_t round);
  // Deletes the pods' saved states. Call this before reporting the run's end: they are hard links to the checkpoint's
  // files, so a later deletion would change those files' ctime, and staging would refuse the checkpoint.
  static void remove(const std::string& run_folder);

 private:
  static constexpr const char* place_in_run = "/tmp/shards";

  enum class Saved { once, settled };  // settled: saved again, or part of a checkpoint
  struct Shard {
    std::atomic<bool> is_idle = false, is_awaited = false;
    std::map<std::size_t, Saved> files;  // what the pod saved in this run and still has, by the hash of the path
    std::int64_t confirmed = 0;
    bool has_saved = false;
    bool is_new = false;  // the shard has changed since the last checkpoint
    ShardSize size;
  };

  Fd last_state_of(std::size_t pod) const;
  Fd fresh_folder(const std::string& name) const;
  void note_state(std::size_t pod, const StateFiles& files);
  void begin_round();
  bool join();

  const std::string run_folder_, checkpoint_;
  const std::string folder_ = run_folder_ + place_in_run;
  std::atomic<std::int64_t> round_ = wall_ms() * 1'000;  // from the clock, to exceed an earlier daemon's rounds
  std::atomic<std::int64_t> due_us_ = INT64_MAX, overdue_us_ = INT64_MAX;

  std::mutex mutex_;  // guards the folders of the last states, and the members below
  std::vector<Shard> shards_;
  std::int64_t new_since_us_ = INT64_MAX;
  double growth_ = 0;  // the largest ShardSize::growth() at new_since_us_
};

}  // namespace hansa::kubernetes

// ShardSize: whether what a pod has saved since the last checkpoint looks like its whole shard.
//
// No job says when a rank has finished, and many write a log or a small state before their weights. But each rank saves
// the same share of every checkpoint. Before the first checkpoint, all ranks are assumed to save equal shares.
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <set>

namespace hansa::kubernetes {

// The files of a pod's state, by the hash of their paths. A file has its size only if it has just arrived.
using StateFiles = std::map<std::size_t, std::optional<std::uint64_t>>;

class ShardSize {
 public:
  static constexpr double tolerance = 4;

  void add(std::size_t path, std::uint64_t bytes) {
    paths_.insert(path);
    ++saves_;
    largest_ = std::max(largest_, bytes);
  }
  // The size of the largest new file, divided by that of the largest file in the pod's last shard.
  double growth() const { return saves_ == 0 ? 0 : static_cast<double>(largest_) / static_cast<double>(last_largest_); }
  // Whether the pod has saved too few or too small files. `growth_max` is the largest growth() among all pods.
  bool is_partial(double growth_max) const {
    return saves_ < fewest_files_ || tolerance * growth() < std::max(growth_max, 1.0);
  }
  // Call this when the shard has become part of a checkpoint. Later shards are compared with it.
  void settle() {
    if (saves_ == 0) return;
    fewest_files_ = fewest_files_ == 0 ? paths_.size() : std::min(fewest_files_, paths_.size());
    last_largest_ = largest_;
    largest_ = small_bytes;
    saves_ = 0;
    paths_.clear();
  }

 private:
  static constexpr std::uint64_t small_bytes = 1024;  // smaller files count as this size

  std::set<std::size_t> paths_;
  std::size_t saves_ = 0, fewest_files_ = 0;
  std::uint64_t largest_ = small_bytes, last_largest_ = small_bytes;
};

}  // namespace hansa::kubernetes

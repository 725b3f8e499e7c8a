// What a host knows of the checkpoints of one run: its folder, and where the next whole state may be held.
//
// At most two states are held: the newest, and the one that the origin is fetching, which may take longer than the job
// needs to write the next. The host can tell which one is being fetched, because the origin asks for its list first.
#pragma once

#include <array>
#include <cstddef>
#include <mutex>
#include <optional>

#include "hansa/types/crypto.hpp"
#include "src/site/staging/checkpoints/checkpoint_folder.hpp"

namespace hansa::staging {

class StateSlots {
 public:
  std::size_t newest() const { return newest_; }
  std::size_t next() const { return fetched_ == 1 - newest_ ? newest_ : 1 - newest_; }
  // Records a new checkpoint in `slot`. `list` is the first chunk of its file list, by which asked_for() recognises it.
  void fill(std::size_t slot, const ContentHash& list) {
    lists_.at(slot) = list;
    newest_ = slot;
    if (fetched_ == slot) fetched_.reset();
  }
  void asked_for(const ContentHash& chunk) {
    for (std::size_t slot = 0; slot < lists_.size(); ++slot) {
      if (lists_.at(slot) == chunk) fetched_ = slot;
    }
  }

 private:
  std::array<ContentHash, 2> lists_;
  std::size_t newest_ = 1;
  std::optional<std::size_t> fetched_;
};

struct CheckpointWatch {
  CheckpointFolder folder;
  std::mutex mutex{};  // guards the members below, and the states in the slots
  StateSlots slots{};
  Manifest resumed{};     // the state from which the run started
  Reason obstacle{};      // why no copy succeeds, as last reported
  unsigned rejected = 0;  // the states in a row that were at rest, but not whole
  Manifest last_rejected{};
  bool run_is_over = false;
  WallTime failed_at{};  // when the run ended with an error of its own
};

}  // namespace hansa::staging

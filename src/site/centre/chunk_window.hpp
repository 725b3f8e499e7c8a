// ChunkWindow: how many chunks a centre asks of one site at once.
//
// A site answers only as much of one peer as a single download asks for, and drops the rest. A centre asks for many
// downloads, so together they must keep to that limit. A request does not tell the size of its chunk, so the run's last
// chunk stands for it.
#pragma once

#include <map>

#include "src/site/staging/transfer/downloads.hpp"

namespace hansa::centre {

class ChunkWindow {
 public:
  // Each run may always ask for one chunk, so that a silent run stops no other.
  bool has_room_for(const RunKey& run) const {
    constexpr staging::DownloadOptions limits;
    const auto flow = flows_.find(run);
    if (flow == flows_.end() || flow->second.asked == 0) return true;
    return asked_.size() < limits.requests_per_peer &&
           bytes_ + flow->second.last_bytes <= limits.window_per_peer * chunk_bytes_max;
  }

  void note_asked(std::uint64_t number, const RunKey& run, Instant now) {
    auto& flow = flows_[run];
    ++flow.asked;
    bytes_ += flow.last_bytes;
    asked_[number] = {run, flow.last_bytes, now};
  }

  // `answer_bytes` is 0 for a request that has no answer.
  void release(std::uint64_t number, std::size_t answer_bytes = 0) {
    const auto asked = asked_.extract(number);
    if (!asked) return;
    auto& flow = flows_[asked.mapped().run];
    --flow.asked;
    bytes_ -= asked.mapped().bytes;
    if (answer_bytes > 0) flow.last_bytes = answer_bytes;
  }

  // Gives the room of probably lost requests to others.
  void tick(Instant now) {
    for (auto next = asked_.begin(); next != asked_.end();) {
      if (const auto& [number, asked] = *next++; now - asked.at > std::chrono::seconds(30)) release(number);
    }
    std::erase_if(flows_, [](const auto& entry) { return entry.second.asked == 0; });
  }

 private:
  struct Flow {
    std::size_t asked = 0;
    std::size_t last_bytes = chunk_bytes_max;
  };
  struct Asked {
    RunKey run;
    std::size_t bytes = 0;
    Instant at;
  };

  std::map<RunKey, Flow> flows_;
  std::map<std::uint64_t, Asked> asked_;
  std::size_t bytes_ = 0;
};

}  // namespace hansa::centre

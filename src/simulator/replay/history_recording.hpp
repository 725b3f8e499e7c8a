// HistoryRecording: the capacity history that the first site of a replay would keep, from the gossip that reaches it.
// When one central queue is simulated, pools keep the sites that the trace names, and the first site has the queue.
#pragma once

#include <string>

#include "src/simulator/replay/trace.hpp"
#include "src/site/history/history_store.hpp"

namespace hansa {
class Membership;
}

namespace hansa::replay {

// Records from the first submission to the last, with times shifted so that the history ends at `now`. Throws BadInput.
class HistoryRecording {
 public:
  HistoryRecording(const std::string& path, const Trace& trace, WallTime now);

  // Returns the time at which the next sample is due, in seconds since the trace's first submission.
  double next_sample_s() const { return static_cast<double>(next_s_); }
  void sample(const Membership& membership);
  void sample_central(const CapacityDigest& digest);
  void save();

 private:
  static constexpr std::int64_t every_s = history::resolutions.front().step_s;

  void add(SiteList list);

  const Trace& trace_;
  history::HistoryStore store_;
  std::map<std::string, std::string> currencies_;  // by site
  std::int64_t first_s_;                           // when the history begins, in Unix time
  std::int64_t next_s_ = every_s / 2;
};

}  // namespace hansa::replay

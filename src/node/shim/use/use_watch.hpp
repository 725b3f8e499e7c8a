// UseWatch: the wrapper's side of the sampler (sampler.hpp).
//
// A vendor's tool can hang in a way that no signal ends, and the wrapper waits for all of its descendants before it
// reports the end. So the sampler of a job with cards is no descendant. Any other job gets its sampler only once it is
// two seconds old, because most short jobs would never be sampled.
#pragma once

#include "src/node/accelerators/cards.hpp"
#include "src/node/run/run_spec.hpp"
#include "src/node/shim/use/sampler.hpp"

namespace hansa {

class UseWatch {
 public:
  // Construct it before the job starts, and before the wrapper leaves the machine's mount namespace.
  UseWatch(int control_folder, const RunSpec& spec, Cards cards);

  // Why the job must not start on its cards. Empty also if they don't answer within a few seconds.
  Reason check_before_start();
  void job_started(std::int64_t started_us);
  // Call this about once a second while the job runs.
  void tick();
  // Turns the failure of a job whose card has broken into a failure of the node.
  void blame_cards(RunStatus& status);

 private:
  void start_sampler(bool is_detached);
  void send(const SamplerOrder& order) const;
  // Returns the first faulty card, or null. If the sampler does not answer in time, its last reading is used.
  const Card* ask_for_fault(int patience_ms);

  const int control_;
  const RunSpec& spec_;
  Cards cards_;
  Fd line_;
  std::int64_t started_us_ = 0;
  std::uint8_t question_ = 0;
  bool has_tried_ = false;
};

}  // namespace hansa

// CheckpointWatcher: at the host, keeps whole states of a run's checkpoint folder while the run goes on, and the last
// one when it is over.
//
// Scanning and packing run on a thread of their own, and use at most a tenth of its time per run, so that hundreds of
// GB don't delay other jobs' files. The thread starts with the first run that has a checkpoint.
//
// Threading: only on the staging event loop, except last_state().
#pragma once

#include <atomic>
#include <map>
#include <memory>
#include <string>

#include "hansa/ports/staging.hpp"
#include "src/site/staging/checkpoints/checkpoint_watch.hpp"
#include "src/site/staging/context.hpp"

namespace hansa::staging {

struct LastState {
  CheckpointState state;
  Manifest files;
};

class CheckpointWatcher {
 public:
  explicit CheckpointWatcher(const Context& context) : context_(context) {}

  void start(const WatchCheckpoint& command);
  // Notes which state the origin is fetching. That state is kept until the origin asks for another.
  void asked_for(const ChunkGet& get);
  // Stops watching: no further state is kept after this returns. Null if the run was not watched.
  std::shared_ptr<CheckpointWatch> end(const RunKey& run);
  void drop_states(const RunKey& run) const;
  void cancel_all();

  // Creates a watch without starting its periodic scans.
  std::shared_ptr<CheckpointWatch> make_watch(const RunKey& run, const std::string& folder) const;
  // Runs on a worker. Returns the folder as the run left it if that is whole, or else the last state that was kept.
  // `inputs` contain the state from which the run resumed.
  LastState last_state(const RunKey& run, CheckpointWatch& watch, const std::atomic<bool>& cancelled,
                       const Manifest& inputs = {}, WallTime failed_at = {}) const;

 private:
  void look_later(const RunKey& run, Duration wait);
  void look(const RunKey& run, const std::shared_ptr<CheckpointWatch>& watch);
  Result<CheckpointState> keep_new_state(const RunKey& run, CheckpointWatch& watch) const;
  static Result<CheckpointState> report_obstacle(CheckpointWatch& watch, const Reason& obstacle);
  Result<Reason> leave_out_unfinished(const RunKey& run, CheckpointWatch& watch, WholeState& state,
                                      const Manifest& inputs) const;
  Result<CheckpointState> hold_state(const RunKey& run, CheckpointWatch& watch, const WholeState& whole) const;

  const Context& context_;
  std::map<RunKey, std::shared_ptr<CheckpointWatch>> watches_;
};

}  // namespace hansa::staging

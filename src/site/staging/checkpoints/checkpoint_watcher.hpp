// CheckpointWatcher: at the host, keeps whole states of a run's checkpoint folder while the run goes on, and the last
// one when it is over.
//
// Looking and packing have a thread of their own, made for the first run that has a checkpoint, and take a tenth of its
// time at most: hundreds of GB must not hold up other jobs' files.
//
// Threading: of the loop alone, except last_state().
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
  // The state that the origin is fetching stays until it asks for another.
  void asked_for(const ChunkGet& get);
  // No look keeps a state any more once this has returned. Null when the run was not watched.
  std::shared_ptr<CheckpointWatch> end(const RunKey& run);
  void drop_states(const RunKey& run) const;
  void cancel_all();

  // One that nobody looks at yet.
  std::shared_ptr<CheckpointWatch> make_watch(const RunKey& run, const std::string& folder) const;
  // On a worker. The folder as the run left it, or else the last whole state that was kept. `inputs` have the
  // state that the run went on from.
  LastState last_state(const RunKey& run, CheckpointWatch& watch, const std::atomic<bool>& cancelled,
                       const Manifest& inputs = {}) const;

 private:
  void look_later(const RunKey& run, Duration wait);
  void look(const RunKey& run, const std::shared_ptr<CheckpointWatch>& watch);
  Result<CheckpointState> keep_new_state(const RunKey& run, CheckpointWatch& watch) const;
  Status check_not_torn(const RunKey& run, const CheckpointWatch& watch, const Manifest& left,
                        const Manifest& inputs) const;
  Result<CheckpointState> hold_state(const RunKey& run, CheckpointWatch& watch, const WholeState& whole) const;

  const Context& context_;
  std::map<RunKey, std::shared_ptr<CheckpointWatch>> watches_;
};

}  // namespace hansa::staging

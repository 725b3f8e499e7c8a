// ResultCollector: at the host, lists what a run left, with its checkpoint, and holds that until the origin has it.
//
// Threading: only on the staging event loop.
#pragma once

#include <memory>

#include "hansa/ports/staging.hpp"
#include "src/site/staging/checkpoints/checkpoint_watcher.hpp"
#include "src/site/staging/context.hpp"
#include "src/site/staging/operations.hpp"
#include "src/site/staging/results/collect.hpp"
#include "src/site/staging/results/recollect.hpp"
#include "src/site/staging/volumes/output_volumes.hpp"

namespace hansa::staging {

class ResultCollector {
 public:
  ResultCollector(const Context& context, CheckpointWatcher& watcher, Recollector& recollector);

  void start(const CollectOutputs& command);
  // Releases the run's results and the states of its checkpoint.
  void drop(const RunKey& run) { collections_.drop(run); }
  bool is_idle() const { return collections_.empty(); }
  void cancel_all() { collections_.cancel_all(); }

 private:
  struct Collection : Operation {
    CollectOutputs command;
    std::shared_ptr<CheckpointWatch> watch;  // null unless the job has a checkpoint folder
    LastState checkpoint;
    MadeDatasets datasets;
  };
  using Op = std::shared_ptr<Collection>;

  void try_to_collect(const Op& op);
  Result<Collected> collect(Collection& collection) const;
  Result<Collected> collect_for_next_run(const CollectOutputs& command, const JobPayload& payload, WantedOutputs wanted,
                                         ChunkSink& sink) const;
  void make_datasets(Collection& collection, WantedOutputs& wanted) const;
  Status hold(const Collection& collection, Collected& found) const;
  void collected(const Op& op, const Result<Collected>& result);
  void release(const RunKey& run);

  const Context& context_;
  CheckpointWatcher& watcher_;
  Recollector& recollector_;
  Operations<Collection> collections_;
};

}  // namespace hansa::staging

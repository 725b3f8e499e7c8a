// Aliases: the names that a run has on its way through centres, as the centres' disks show them.
#pragma once

#include <map>
#include <optional>
#include <vector>

#include "protocol/centre/passage.hpp"
#include "protocol/effects.hpp"

namespace hansa::sim {

// The passage that this record stores, if it stores one.
std::optional<Passage> passage_in(const StoreRecord& record);

class Aliases {
 public:
  void learn(const Passage& passage) { stores_[passage.alias] = passage.run.job.store; }

  // This name of the run, and each that it had before. The last is its origin's.
  std::vector<RunKey> names_of(RunKey run) const;
  RunKey at_origin(const RunKey& run) const { return names_of(run).back(); }
  // The same record or message, with each run named as its origin names it.
  StoreRecord at_origin(StoreRecord record) const;
  Send at_origin(Send send) const;

 private:
  std::map<StoreId, StoreId> stores_;  // by alias
};

}  // namespace hansa::sim

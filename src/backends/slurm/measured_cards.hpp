// MeasuredCards: the memory and the driver that jobs have found on each node. Slurm tells neither.
//
// A file in the runs' folder keeps them, so that a restart does not take them out of the offer.
#pragma once

#include <map>
#include <string>

#include "src/backends/shared/settings.hpp"
#include "src/backends/slurm/slurm_pools.hpp"
#include "src/node/accelerators/use_file.hpp"

namespace hansa {

class MeasuredCards {
 public:
  explicit MeasuredCards(std::string runs_folder);

  // Records the cards in a wrapper's report. Returns whether the node's facts have changed.
  bool learn(const UseReport& report, const SlurmPools& pools);
  // Each pool gets the facts of its weakest node. A size that the operator has declared stays.
  SlurmPools added_to(SlurmPools pools, const BackendSettings& settings) const;

 private:
  std::string folder_;
  std::map<std::pair<std::string, std::string>, CardFacts> facts_;  // by pool and node
};

}  // namespace hansa

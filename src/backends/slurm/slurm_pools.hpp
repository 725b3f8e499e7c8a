// Which pools Slurm's partitions and nodes make.
#pragma once

#include <string>
#include <vector>

#include "src/backends/slurm/slurm_commands.hpp"
#include "src/backends/slurm/slurm_settings.hpp"
#include "src/backends/slurm/slurm_text.hpp"

namespace hansa {

// Pool by pool: as the planner sees it, and as Slurm does.
struct SlurmPools {
  std::vector<Pool> pools;
  std::vector<SlurmPool> partitions;
  std::vector<std::string> labels;  // the nodes' features; what a pool lacks of them is kept with it
  std::vector<Pool> declared = {};
  std::size_t layout = 0;  // of the nodes that they were made from
  slurm::WaivedLimits waived = {};

  const SlurmPool* find(const std::string& pool) const;
};

// The declared pools with the nodes that Slurm says they have; without any, a pool for each kind of node of each
// partition, the default one first. A pool whose partition Slurm does not know stays as it was declared.
// Limits that a QOS waives are left to Slurm, because a job's QOS is not known before it is submitted.
SlurmPools see_pools(const std::vector<Pool>& declared, const std::vector<slurm::Node>& nodes,
                     const SlurmSettings& settings, slurm::WaivedLimits waived = {});

// A hash of all that pools are made from. Jobs and the states of nodes leave it as it is.
std::size_t layout_of(const std::vector<slurm::Node>& nodes);

// Runs and prices name pools, so a pool keeps its name when nodes of another kind join its partition. Nodes that change
// their kind form a pool that is derived from the one that they were in.
SlurmPools named_as_before(SlurmPools fresh, const SlurmPools& former);
// Likewise, while the daemon runs. A pool whose nodes have all gone stays as it was, and counts as closed.
SlurmPools continued(SlurmPools fresh, const SlurmPools& former);

}  // namespace hansa

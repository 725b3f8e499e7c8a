#pragma once

#include <string>
#include <vector>

#include "src/backends/slurm/slurm_commands.hpp"
#include "src/backends/slurm/slurm_settings.hpp"
#include "src/backends/slurm/slurm_text.hpp"

namespace hansa {

// `pools` is the planner's view and `partitions` is Slurm's. Entries with the same index describe the same pool.
struct SlurmPools {
  std::vector<Pool> pools;
  std::vector<SlurmPool> partitions;
  std::vector<std::string> labels;  // all features of the nodes; Pool::lacks lists those that a pool lacks
  std::vector<Pool> declared = {};
  std::size_t layout = 0;  // layout_of() the nodes that the pools were made from
  slurm::WaivedLimits waived = {};

  const SlurmPool* find(const std::string& pool) const;
};

// The declared pools with the nodes that Slurm says they have; without any, a pool for each kind of node of each
// partition, the default one first. A pool whose partition Slurm does not know stays as it was declared.
// Limits that a QOS waives are left to Slurm, because a job's QOS is not known before it is submitted.
SlurmPools see_pools(const std::vector<Pool>& declared, const std::vector<slurm::Node>& nodes,
                     const SlurmSettings& settings, slurm::WaivedLimits waived = {});

// A hash of the nodes' facts that pools are made from. It does not change with jobs or with the states of nodes.
std::size_t layout_of(const std::vector<slurm::Node>& nodes);

// Runs and prices name pools, so a pool keeps its name when nodes of another kind join its partition. Nodes that change
// their kind form a pool that is derived from the one that they were in.
SlurmPools named_as_before(SlurmPools fresh, const SlurmPools& former);
// Like named_as_before(), for a running daemon. A pool whose nodes have all gone stays, and counts as closed.
SlurmPools continued(SlurmPools fresh, const SlurmPools& former);

}  // namespace hansa

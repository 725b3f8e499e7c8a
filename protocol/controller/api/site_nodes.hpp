// SiteNodes: which runs are on which nodes of this site, and how they fare there: `hansa nodes`.
//
// At a site with a batch system, a run's nodes come from that system's report, since it ignores the planner's choice.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "protocol/controller/api/early_failures.hpp"
#include "protocol/controller/hosting/rental_planner.hpp"
#include "protocol/handoff/host.hpp"

namespace hansa {

class SiteNodes {
 public:
  // The host and the planner must outlive this object.
  SiteNodes(const Host& host, const RentalPlanner& planner, bool has_batch_system)
      : host_(host), planner_(planner), has_batch_system_(has_batch_system) {}

  // Call it for each run that has changed, and after a restart for all runs of the journal.
  void follow(WallTime now, const RunKey& key);
  // Returns the streaks of early job failures to warn of. Nodes that are down are left out: they get no more jobs.
  std::vector<FailureStreak> open_failures(WallTime now);
  NodeList list(WallTime now);

 private:
  const LoadReported& load() const;
  LoadReported::Node node_at(const std::string& pool, std::uint32_t number) const;
  EarlyFailures::Nodes names_in(const Allocation& allocation) const;
  EarlyFailures::Nodes nodes_of_ended(const RunRecord& run) const;
  void count_survivors(WallTime now);
  std::vector<NodeView> nodes_of(const Pool& pool) const;

  const Host& host_;
  const RentalPlanner& planner_;
  const bool has_batch_system_;
  EarlyFailures failures_;
  std::map<RunKey, WallTime> young_;  // the starts of running jobs that may still fail early
};

}  // namespace hansa

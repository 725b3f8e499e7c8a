// FailingNodes: the nodes on which starts have failed lately. It does no I/O, and the caller passes the current time.
//
// Problem: a broken node is the emptiest, so it attracts every pod. But a broken job must not close the cluster.
// Idea: if the job may be at fault, only that job avoids the node. Once the job starts elsewhere, all jobs avoid it.
#pragma once

#include <set>

#include "src/backends/kubernetes/cluster/cluster_load.hpp"
#include "src/backends/kubernetes/pod_run.hpp"

namespace hansa::kubernetes {

class FailingNodes {
 public:
  static constexpr Duration avoided_for = std::chrono::minutes(10);

  void start_failed(const JobId& job, const PodRun& run, Instant now);
  void got_no_node(const std::string& pool, const std::string& why, Instant now);
  void started(const JobId& job, const PodRun& run);
  void expire(Instant now);

  AvoidedNodes avoided() const;
  std::set<std::string> shunned_by(const JobId& job) const;
  std::vector<Reason> warnings() const;

 private:
  struct Failure {
    std::string why;
    Instant at;
    bool is_of_node = false;
  };
  std::map<JobId, std::map<std::string, Failure>> failures_;  // by job and node
};

}  // namespace hansa::kubernetes

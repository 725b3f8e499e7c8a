// The log's lines about this site's backend: when a run starts or ends, and when the cluster has trouble.
#pragma once

#include "hansa/ports/backend.hpp"
#include "protocol/handoff/host.hpp"

namespace hansa {

// Logs the event. Call this before `host` handles it: only then does the run's state tell a new event from a repeat.
void log_run(const Host& host, const BackendEvent& event);

// Logs each problem or warning of the cluster once when it begins, however often the backend reports it.
class ClusterLog {
 public:
  void hear(const BackendEvent& event);

 private:
  std::string problem_;  // the last problem without its digits, which change from try to try
  std::vector<Reason> warnings_;
};

}  // namespace hansa

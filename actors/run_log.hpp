// The log's lines about this site's backend: when a run starts or ends, and when the cluster has trouble.
#pragma once

#include "hansa/ports/backend.hpp"
#include "protocol/handoff/host.hpp"

namespace hansa {

// Before the host hears the event: what it tells again gets no second line.
void log_run(const Host& host, const BackendEvent& event);

// A trouble gets one line when it begins, however often the backend reports it.
class ClusterLog {
 public:
  void hear(const BackendEvent& event);

 private:
  std::string problem_;  // without its figures, which change from try to try
  std::vector<Reason> warnings_;
};

}  // namespace hansa

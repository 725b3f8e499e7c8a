// ClusterView: what the cluster holds, kept up to date by one list and watch for each kind of object that may be read.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "hansa/ports/backend.hpp"
#include "src/backends/kubernetes/cluster/cluster_load.hpp"

namespace hansa::kubernetes {

class ClusterView {
 public:
  // Called from the view's threads, those about pods in order. They must only forward.
  struct Listener {
    // All pods of this site by name: at the start, and whenever a watch could not be taken up again.
    std::function<void(std::map<std::string, Json> pods)> on_pods;
    std::function<void(Json pod, bool deleted)> on_pod;
    // Not for what time alone changes: ask for load() every few seconds too.
    std::function<void()> on_load_changed;
  };

  // How long the API server may be silent before load() has a `problem`, and before it is `given_up`.
  struct Patience {
    Duration problem, give_up;
  };

  ClusterView(ApiClient& client, const SiteName& site, Listener listener,
              Patience patience = {std::chrono::seconds(5), std::chrono::minutes(5)});
  ~ClusterView();  // nothing is told afterwards

  // Any thread. Others' pods, closed nodes and the quota as foreign uses; this site's pods as uses of their runs,
  // without an end; `problem` while the API server does not answer, or has not yet. It has no waits.
  ClusterLoad load(const std::vector<PodPool>& pools, const AvoidedNodes& avoided = {}) const;
  // Any thread. Nothing until the cluster is listed.
  std::optional<Result<FoundPools>> find_pools(PoolFinder& finder) const;

 private:
  struct Parts;
  std::unique_ptr<Parts> parts_;
};

}  // namespace hansa::kubernetes

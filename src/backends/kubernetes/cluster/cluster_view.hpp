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
  // Called on the view's threads, so they must not block. Calls of on_pods and on_pod arrive in the order of events.
  struct Listener {
    // Gets all pods of this site by name: at the start, and whenever a watch could not be resumed.
    std::function<void(std::map<std::string, Json> pods)> on_pods;
    std::function<void(Json pod, bool deleted)> on_pod;
    // Called when load() has a new result, except for timeouts. So also call load() every few seconds.
    std::function<void()> on_load_changed;
  };

  // How long the API server may be silent before load() has a `problem`, and before it is `given_up`.
  struct Patience {
    Duration problem, give_up;
  };

  ClusterView(ApiClient& client, const SiteName& site, Listener listener,
              Patience patience = {std::chrono::seconds(5), std::chrono::minutes(5)});
  ~ClusterView();  // no listener is called afterwards

  // Any thread. Reports others' pods, closed nodes and the quota as foreign uses, and this site's pods as uses without
  // an end. Sets `problem` while the API server does not answer, or has not answered yet. Leaves `waits` empty.
  ClusterLoad load(const std::vector<PodPool>& pools, const AvoidedNodes& avoided = {}) const;
  // Any thread. Returns nothing until the first lists of the cluster have arrived.
  std::optional<Result<FoundPools>> find_pools(PoolFinder& finder) const;

 private:
  struct Parts;
  std::unique_ptr<Parts> parts_;
};

}  // namespace hansa::kubernetes

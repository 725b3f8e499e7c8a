// SystemAge: finds the published systems that are older than the software of the compute nodes. Any thread.
#pragma once

#include <atomic>

#include "hansa/ports/backend.hpp"
#include "src/base/os/adapter.hpp"
#include "src/site/systems/published_systems.hpp"

namespace hansa {

class SystemAge {
 public:
  // `is_node`: jobs run on this machine. Otherwise each job that ends tells the backend about its node.
  SystemAge(const PublishedSystems& systems, const Backend& backend, bool is_node, AdapterHost& adapters)
      : systems_(systems),
        backend_(backend),
        is_node_(is_node),
        adapter_(adapters,
                 timer_adapter("modules", std::chrono::minutes(10), [this] { return look_at_modules(), true; })) {}

  // Modules lie on file systems that may hang. So for them it reports the last look, and begins the next.
  void add_problems(std::vector<SiteProblem>& problems);

 private:
  void look_at_modules();

  const PublishedSystems& systems_;
  const Backend& backend_;
  const bool is_node_;
  std::atomic<bool> is_looking_ = false;
  std::mutex mutex_;
  std::map<std::string, WallTime> modules_changed_;  // by the pool of a system
  Adapter<> adapter_;
};

}  // namespace hansa

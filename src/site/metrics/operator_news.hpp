// Which events of the federation go to the daemon's log, and how `hansa status` words a stalled queue.
#pragma once

#include "hansa/types/api.hpp"
#include "src/base/os/fair_queue.hpp"

namespace hansa {

void log_if_notable(const FederationEvent& event);
SiteProblem problem_of(const StalledQueue& queue, WallTime now);

}  // namespace hansa

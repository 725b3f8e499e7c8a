// Which events of the federation go to the daemon's log, and how `hansa status` words a stalled queue.
#pragma once

#include "hansa/types/api.hpp"
#include "src/base/os/fair_queue.hpp"

namespace hansa {

// Logs the event if an operator may want to read it later.
void log_if_notable(const FederationEvent& event);
SiteProblem problem_of(const StalledQueue& queue, WallTime now);

}  // namespace hansa

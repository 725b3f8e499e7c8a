// Functions that give waiting jobs of other sites back to their origins. Jobs that have started keep running.
#pragma once

#include <string>

#include "hansa/planner.hpp"
#include "protocol/effects.hpp"
#include "protocol/handoff/host.hpp"

namespace hansa {

// Returns all guests that have not started to their origins, because the site is drained or shuts down.
void return_waiting_guests(Now now, const SiteName& self, Host& host, Effects& out);

// Returns all waiting guests if `problem` says why none can start. Else it returns those that no node here could run.
void return_stuck_guests(Now now, const SiteName& self, const std::string& problem, Host& host, Planner& planner,
                         Effects& out);

}  // namespace hansa

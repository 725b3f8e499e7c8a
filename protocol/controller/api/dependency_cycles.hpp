// Jobs that would wait for each other for ever. Only an update can cause that: a new job has nothing waiting for it.
#pragma once

#include <vector>

#include "protocol/handoff/origin.hpp"

namespace hansa {

// Whether the job, or one of its tasks, would wait for itself with these dependencies.
bool would_wait_for_itself(const Origin& origin, const JobId& id, const std::vector<Dependency>& dependencies);

}  // namespace hansa

// The steps of a run on this machine, read from its processes: each task has its step in its environment.
#pragma once

#include "hansa/types/run_steps.hpp"
#include "src/node/shim/remnants.hpp"

namespace hansa {

RunSteps steps_among(const RunMarks& marks);

}  // namespace hansa

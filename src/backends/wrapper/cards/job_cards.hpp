// The accelerators in a guest's own /dev. Each node looks at its own devices.
#pragma once

#include "src/backends/shared/run/run_spec.hpp"

namespace hansa {

// Shows the run's cards and their driver. Runtimes count only the cards that they find, so the job's variables then
// count from 0.
void give_accelerators(RunSpec& spec);

}  // namespace hansa

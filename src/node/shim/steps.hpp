// Leaves nothing of a job's steps alive under Slurm.
//
// Steps are no children of the wrapper: it has to search all processes of the machine for the run's mark. Most jobs
// start no step, so the srun stand-in creates $HANSA_STEPS when it starts one, and without that there is no search.
#pragma once

#include "src/node/run/run_spec.hpp"
#include "src/node/run/start_claim.hpp"

namespace hansa {

void kill_steps(const RunSpec& spec, const ProcessIdentity& wrapper);

}  // namespace hansa
